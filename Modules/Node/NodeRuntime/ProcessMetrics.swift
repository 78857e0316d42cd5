// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
package import Primitives
package import Telemetry
internal import Transport

/// The metrics that every node exports about its process, and the snapshot from which they are read.
package struct ProcessMetrics: Sendable {
    private let system = ProcessNumbers()
    private let version: String
    private let commit: String
    private let diskMechanism: String
    private let now: Timestamp

    package init(version: String, commit: String, diskMechanism: String, at now: Timestamp) {
        self.version = version
        self.commit = commit
        self.diskMechanism = diskMechanism
        self.now = now
    }

    package static let all: [ExportedMetric<Self>] = [
        Metric(
            "myelin_process_resident_memory_bytes", .gauge, .bytes,
            help: "Memory of the process that is in RAM."
        ).reading { $0.system.residentByteCount },
        Metric(
            "myelin_process_cpu_seconds_total", .counter, .seconds, ["mode"],
            help: "CPU time of the process, user and system."
        ).readingSeries { process, series in
            guard let time = process.system.cpuNanoseconds else { return }
            series.add(time.user, "user")
            series.add(time.system, "system")
        },
        Metric(
            "myelin_process_open_descriptors", .gauge, help: "File descriptors the process has open."
        ).reading { $0.system.openDescriptorCount },
        Metric(
            "myelin_process_max_descriptors", .greatestGauge,
            help: "File descriptors the process may have open (ulimit -n, LimitNOFILE)."
        ).reading { $0.system.descriptorCountMax },
        Metric(
            "myelin_process_start_time_seconds", .greatestGauge, .seconds,
            help: "When the process started, since 1970."
        ).reading { $0.system.startNanoseconds },

        // The same under the standard Prometheus names, for ready-made rules and dashboards.
        Metric(
            "process_resident_memory_bytes", .gauge, .bytes,
            help: "As myelin_process_resident_memory_bytes."
        ).reading { $0.system.residentByteCount },
        Metric(
            "process_cpu_seconds_total", .counter, .seconds,
            help: "As myelin_process_cpu_seconds_total, user and system together."
        ).reading { $0.system.cpuNanoseconds.map { $0.user + $0.system } },
        Metric(
            "process_open_fds", .gauge, help: "As myelin_process_open_descriptors."
        ).reading { $0.system.openDescriptorCount },
        Metric(
            "process_max_fds", .greatestGauge, help: "As myelin_process_max_descriptors."
        ).reading { $0.system.descriptorCountMax },
        Metric(
            "process_start_time_seconds", .greatestGauge, .seconds,
            help: "As myelin_process_start_time_seconds."
        ).reading { $0.system.startNanoseconds },

        Metric(
            "myelin_tls_certificate_left_seconds", .gauge, .seconds, ["kind", "file", "subject"],
            help:
                "Time until a certificate or an authority that the process has loaded expires, or until the next update of a revocation list (kind revocations) is due."
        ).readingSeries { process, series in
            for item in TLSInventory.shared.watchedMaterial {
                let milliseconds = item.endsAt.rawValue.clampedMinus(process.now.rawValue)
                series.add(milliseconds.clampedTimes(1_000_000), item.kind.rawValue, item.file, item.subject)
            }
        },
        Metric(
            "myelin_tls_refused_files", .greatestGauge, .one, ["file"],
            help: "1 while the process refuses a change to this TLS file or to those that it loads with it."
        ).readingSeries { _, series in
            for item in TLSInventory.shared.material where item.refusal != nil { series.add(1, item.file) }
        },
        Metric(
            "myelin_process_refused_connections_total", .counter,
            help: "Connections to any port that were refused because the process was near its limit of open files."
        ).reading { _ in DescriptorReserve.refusedCount },
        Metric(
            "myelin_build_info", .greatestGauge, .one, ["version", "commit", "disk"],
            help: "Always 1: what this node was built of, and the disk mechanism it runs on."
        ).readingSeries { process, series in
            series.add(1, process.version, process.commit, process.diskMechanism)
        },
    ]

    /// Read from the path of a node's data folder.
    package static let freeSpace: ExportedMetric<String> = Metric(
        "myelin_log_directory_free_bytes", .gauge, .bytes, ["directory"], help: "Room left in the file system."
    ).readingSeries { folder, series in
        if let disk = Admin.DiskSpace(at: folder) { series.add(disk.freeByteCount, folder) }
    }
}
