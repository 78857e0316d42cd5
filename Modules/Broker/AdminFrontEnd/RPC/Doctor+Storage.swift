// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import Shard
internal import StorageEngine

// The doctor's checks of this broker's disk and the data on it.

extension Doctor {
    func logDirectory() -> [Admin.Finding] {
        switch facts.view.directory {
        case .healthy: []
        case .full:
            [
                finding(
                    .logDirectory, .critical, broker,
                    "The disk of \(folder) is full: \(fullDiskEffect).\(spaceUse)",
                    facts.freeByteCount ?? 0 < 1 << 20
                        ? "Enlarge the disk, delete a topic, or remove other files. A trim or a shorter retention.ms "
                            + "needs a little free space itself."
                        : "Trim the largest topics or shorten their retention.ms; writing resumes once there is room.",
                    command: "myelin topic list")
            ]
        case .failed:
            [
                finding(
                    .logDirectory, .critical, broker,
                    "An fdatasync in \(folder) failed: nothing more is written, because the kernel may have dropped"
                        + " what it could not store.",
                    "Read the kernel's log on the broker's machine, replace the disk if need be, and restart the broker.",
                    command: "dmesg --level err,warn")
            ]
        }
    }

    private var fullDiskEffect: String {
        let (image, id) = (facts.view.image, facts.view.node.id)
        let hasHandedOver = image.isFaulty(id) && image.leaderCount(on: id) == 0
        return hasHandedOver ? "other brokers serve its clients" : "producers are refused, consumers are served"
    }

    /// Sentences about this broker's largest topics and the removed segments that await deletion.
    private var spaceUse: String {
        var sizes: [TopicID: Int64] = [:]
        for state in facts.view.partitions.values { sizes[state.id.topic, default: 0] += state.byteCount }
        let largest = sizes.filter { $0.value >= 1 << 20 }.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
            .prefix(Self.namedTopicCountMax).map { "\(facts.view.name(of: $0.key)) \($0.value >> 20) MiB" }
        let removed = facts.shards.reduce(0) { $0 + $1.removedByteCount }
        return [
            largest.isEmpty ? nil : " The largest topics here: \(largest.joined(separator: ", ")).",
            removed > 0 ? " \(removed >> 20) MiB of removed segments wait for file.delete.delay.ms." : nil,
        ].compactMap(\.self).joined()
    }

    func metadataLog() -> [Admin.Finding] {
        guard let fault = facts.controllerFault else { return [] }
        return [
            finding(
                .metadataLog, .critical, "controller \(facts.view.node.id)",
                "The metadata log is out of service: \(fault.operation) of \(fault.target) failed with error"
                    + " \(fault.errno). Topics, settings and offsets cannot change.",
                "Repair the disk and restart the node.")
        ]
    }

    func unopenedPartitions() -> [Admin.Finding] {
        let unopened = facts.shards.flatMap(\.unopened).sorted()
        let failed = facts.view.partitions.values.filter(\.isFailed).sorted { $0.id < $1.id }
        return unopened.map {
            finding(
                .unopenedPartitions, .critical, "partition \($0)",
                "The log of \($0) could not be opened: its records can be neither read nor written on \(broker).",
                facts.view.directory == .full
                    ? "Free space on its disk. The broker then opens the log by itself."
                    : "The broker's log names the file and the error; repair it and restart the broker.")
        }
            + failed.map { state in
                let name = facts.view.place(of: state.id)
                return finding(
                    .unopenedPartitions, .critical, "partition \(name)",
                    "The log of \(name) is out of service after a fault of its disk: it takes no records.",
                    "Repair the disk and restart the broker.", command: "dmesg --level err,warn")
            }
    }

    func damagedPartitions() -> [Admin.Finding] {
        let found = facts.view.partitions.values.filter { !$0.damages.isEmpty }.sorted { $0.id < $1.id }.map(damaged)
        guard facts.unverifiedCount > 0 else { return found }
        let gap = finding(
            .damagedPartitions, .info, broker,
            "The batches that \(facts.unverifiedCount) partitions of \(broker) have served last were not checked in time.",
            "If a consumer reports a corrupt batch, run the doctor again: it takes the partitions in another order.",
            command: "myelin doctor")
        return found + [gap]
    }

    private func damaged(_ state: ReplicaFigures) -> Admin.Finding {
        let ranges = state.damages.map { "\($0.offsets.lowerBound) to \($0.offsets.upperBound - 1)" }
            .joined(separator: ", ")
        let name = facts.view.place(of: state.id)
        guard facts.view.image.partition(state.id)?.replicas.count ?? 1 == 1 else {
            return finding(
                .damagedPartitions, state.isLeader ? .critical : .error, "partition \(name)",
                "Records of \(name) are damaged on \(broker) at offsets \(ranges): they are not served, and are to be"
                    + " repaired from another replica.",
                "If this persists, no other replica has them: check the disks of all replicas, and see"
                    + " docs/guides/backup.md.",
                command: "myelin partition list \(facts.view.name(of: state.id.topic))")
        }
        // Suggest resuming after the first damaged range. Any later damage is reported when it is reached.
        let resume = state.damages.map(\.offsets.upperBound).min() ?? .zero
        return finding(
            .damagedPartitions, .critical, "partition \(name)",
            "Records of \(name), which has one replica, are damaged at offsets \(ranges): consumers stop there.",
            "Restore the segment from a copy, or let groups skip the records.",
            command:
                "myelin group reset-offsets GROUP --topic \(facts.view.name(of: state.id.topic)):\(state.id.index) --to \(resume)"
        )
    }

    func failedReads() -> [Admin.Finding] {
        facts.shards.flatMap(\.failedReads).sorted { $0.partition < $1.partition }.map { partition, reads in
            finding(
                .failedReads, .critical, "partition \(partition)",
                "\(reads.count) reads of \(partition) have failed on \(broker), the last with error"
                    + " \(reads.lastFault.errno) in \(reads.lastFault.target): consumers and followers stop there.",
                "On the broker's machine, check the kernel's log and the limit of open files. If the disk is failing,"
                    + " move the broker's replicas away.", command: "dmesg --level err,warn")
        }
    }

    func readBack() -> [Admin.Finding] {
        // All shards share the disk, so one finding tells enough.
        for case .failed(let reason) in facts.readBacks {
            return [
                finding(
                    .readBack, .critical, broker,
                    "Records cannot be written to \(folder) and read back: \(reason).",
                    "On the broker's machine, read its log and the kernel's, and repair or replace the file system.",
                    command: "dmesg --level err,warn")
            ]
        }
        for case .unknown(let reason) in facts.readBacks {
            let check = DoctorCheck.readBack.rawValue
            return [
                .notChecked([check], of: broker, because: reason, remedy: "Run the doctor again when that is over.")
            ]
        }
        return []
    }

    func scrub() -> [Admin.Finding] {
        let age = facts.scrub.age(at: facts.view.wallClock)
        var findings: [Admin.Finding] = []
        if age / 2 > facts.scrubIntervalMilliseconds {
            findings.append(
                finding(
                    .scrub, .warning, broker,
                    "The stored bytes of \(broker) were last fully checked \(age / 3_600_000) h ago, and should be every"
                        + " \(facts.scrubIntervalMilliseconds / 3_600_000) h: damage would go unnoticed for longer.",
                    "Raise myelin.scrub.bytes.per.second, or myelin.scrub.interval.ms to what the disk can do.",
                    command: "myelin config explain myelin.scrub.bytes.per.second"))
        }
        if facts.scrub.recentFaultCount > 0 {
            findings.append(
                finding(
                    .scrub, .error, broker,
                    "\(facts.scrub.recentFaultCount) reads of the scrub failed on \(broker): the device cannot read what"
                        + " it stored.", "Read the kernel's log on the broker's machine, and replace the disk.",
                    command: "dmesg | tail"))
        }
        return findings
    }

    func diskSpace() -> [Admin.Finding] {
        guard let free = facts.freeByteCount else { return [] }
        var disk = Admin.DiskSpace()
        disk.freeByteCount = free
        disk.usableByteCount = facts.usableByteCount
        guard let severity = disk.severity(byteCountMin: Self.freeByteCountMin) else { return [] }
        return [
            finding(
                .diskSpace, severity, broker,
                "\(disk.freeText) are free for \(folder): when none is left, producers are refused.\(spaceUse)",
                "Enlarge the disk, or shorten retention.ms of the largest topics.", command: "myelin topic list")
        ]
    }

    func syncLatency() -> [Admin.Finding] {
        let syncs = facts.shards.map(\.syncs).reduce(RecentSyncs.Counts.zero, +)
        guard syncs.all >= Self.syncCountMin, syncs.slow * 100 > syncs.all else { return [] }
        let isVerySlow = syncs.verySlow * 100 > syncs.all
        let limit = isVerySlow ? RecentSyncs.verySlowNanoseconds : RecentSyncs.slowNanoseconds
        return [
            finding(
                .syncLatency, isVerySlow ? .error : .warning, broker,
                "\(isVerySlow ? syncs.verySlow : syncs.slow) of \(syncs.all) syncs to disk within the last three minutes"
                    + " took longer than \(limit / 1_000_000) ms. Producers with acks=all wait for them.",
                "On the machine of \(broker), check what else uses the disk of \(folder), and the volume's limits for"
                    + " IOPS and throughput.")
        ]
    }

    func diskMechanism() -> [Admin.Finding] {
        guard case .threadsBecauseRingRefused(let errno)? = facts.diskChoice else { return [] }
        return [
            finding(
                .diskMechanism, .info, broker,
                "io_uring is refused with errno \(errno), so the disk is driven by threads, at a higher cost per write.",
                errno == 1
                    ? "Allow io_uring in the container's seccomp profile and in kernel.io_uring_disabled."
                    : "Use a kernel and memory limits that allow io_uring, or set myelin.disk.mechanism=threads.",
                command: "sysctl kernel.io_uring_disabled")
        ]
    }

    func strayFolders() -> [Admin.Finding] {
        guard !facts.strays.isEmpty else { return [] }
        let size = facts.strays.values.reduce(0, +)
        let largest = facts.strays.max { ($0.value, $0.key) < ($1.value, $1.key) }?.key ?? ""
        let elected = Set(facts.view.image.losses().filter { $0.cause == nil }.map(\.partition))
        let prefixes = Set(elected.map { "\(facts.view.place(of: $0)).\($0.topic)" })
        let needed = facts.strays.keys.sorted().compactMap { name -> Admin.Finding? in
            guard prefixes.contains(String(name.dropLast(LogDirectory.straySuffix.count))) else { return nil }
            return finding(
                .strayFolders, .warning, broker,
                "\(name) may have the only copy of records that its partition has lost in an unclean election.",
                "Compare it with the partition before you delete it.", command: "ls -l \(folder)/\(name)")
        }
        return needed + [
            finding(
                .strayFolders, .info, broker,
                "\(size >> 20) MiB of \(folder) are in \(facts.strays.count) folders that belong to no partition: what"
                    + " \(broker) had when its replicas were moved away or its topics deleted without it.",
                "Delete the folders that end in .stray once their records are no longer needed; the largest is \(largest).",
                command: "du -sh \(folder)/*.stray")
        ]
    }
}
