// SPDX-License-Identifier: Apache-2.0

#if canImport(Glibc)
    import Glibc
#endif

/// The processors and the memory that a process may use.
package struct ProcessLimits: Hashable, Sendable {
    package var processorCount: Int
    package var memoryByteCount: Int

    package init(processorCount: Int, memoryByteCount: Int) {
        (self.processorCount, self.memoryByteCount) = (processorCount, memoryByteCount)
    }

    /// Those of this process. The kernel narrows its affinity to its cpuset, so no file of that controller is read.
    package static func current() -> ProcessLimits {
        let (allowedCount, pageCount) = (Processors.allowed().count, sysconf(Int32(_SC_PHYS_PAGES)))
        return ProcessLimits(
            processorCount: allowedCount > 0 ? allowedCount : max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN))),
            memoryByteCount: pageCount > 0 ? pageCount * sysconf(Int32(_SC_PAGESIZE)) : .max
        ).withinCgroups(reading: text)
    }

    /// These limits, lowered to those of the process's cgroups (v1 and v2) and of all their visible ancestors. A CPU
    /// quota is rounded up to whole processors.
    ///
    /// - Parameter read: Gives the text of a file; nil if there is none.
    package func withinCgroups(reading read: (_ path: String) -> String?) -> ProcessLimits {
        /// The files have `max` or −1 where there is no limit.
        func numbers(_ path: String) -> [Int] {
            (read(path) ?? "").split(whereSeparator: \.isWhitespace).compactMap { Int($0) }.filter { $0 > 0 }
        }
        let (groups, mounts) = (read("/proc/self/cgroup") ?? "", read("/proc/self/mountinfo") ?? "")
        var result = self
        for folder in Self.folders(of: "cpu", groups: groups, mounts: mounts) {
            // The quota and the period, in microseconds.
            let quota = ["cpu.max", "cpu.cfs_quota_us", "cpu.cfs_period_us"].flatMap { numbers("\(folder)/\($0)") }
            if quota.count == 2 { result.processorCount = min(result.processorCount, (quota[0] - 1) / quota[1] + 1) }
        }
        for folder in Self.folders(of: "memory", groups: groups, mounts: mounts) {
            let limits = ["memory.max", "memory.high", "memory.limit_in_bytes"].flatMap { numbers("\(folder)/\($0)") }
            result.memoryByteCount = limits.reduce(result.memoryByteCount, min)
        }
        return result
    }

    /// The folders of the process's cgroup and its ancestors, in each hierarchy that may have the controller.
    ///
    /// - SeeAlso: cgroups(7) for `groups`, and proc_pid_mountinfo(5) for `mounts`.
    private static func folders(of controller: Substring, groups: String, mounts: String) -> [String] {
        let memberships = groups.split(separator: "\n")
            .map { $0.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false) }.filter { $0.count == 3 }
        func names(_ list: Substring) -> Bool { list.split(separator: ",").contains(controller) }
        return mounts.split(separator: "\n").flatMap { line -> [String] in
            let fields = line.split(separator: " ")
            guard let dash = fields.firstIndex(of: "-"), dash > 4, fields.count > dash + 3 else { return [] }
            let isUnified = fields[dash + 1] == "cgroup2"
            guard isUnified || fields[dash + 1] == "cgroup" && names(fields[dash + 3]),
                let path = memberships.first(where: { isUnified ? $0[1].isEmpty : names($0[1]) })?[2]
            else { return [] }
            // A container's mount begins at its own cgroup, while the path may begin at the machine's root.
            let (root, steps) = (fields[3].split(separator: "/"), path.split(separator: "/"))
            let below = steps.starts(with: root) && !steps.contains("..") ? Array(steps[root.count...]) : []
            return (0...below.count).map { ([fields[4]] + below[..<$0]).joined(separator: "/") }
        }
    }

    private static func text(ofFile path: String) -> String? {
        let file = unsafe open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { return nil }
        defer { close(file) }
        var (bytes, page) = ([UInt8](), [UInt8](repeating: 0, count: 4_096))
        while true {
            let count = unsafe read(file, &page, page.count)
            guard count > 0 else { return count < 0 ? nil : String(decoding: bytes, as: UTF8.self) }
            bytes += page[..<count]
        }
    }
}
