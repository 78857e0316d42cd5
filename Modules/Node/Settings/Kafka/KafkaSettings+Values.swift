// SPDX-License-Identifier: Apache-2.0

internal import Text

// Values that Kafka accepts and that a row of `SettingsTable.broker` does not: each is replaced or refused with advice.

extension KafkaSettings {
    /// Settings for which the nearest number in Myelin's range endangers nothing.
    package static let clamped: [BrokerSetting] = [
        .messageBytesMax, .logSegmentBytes, .offsetsTopicSegmentBytes, .transactionTopicSegmentBytes,
        .cleanerMapBytesMax,
        .replicaLagMillisecondsMax, .quotaWindowCount, .controllerQuotaWindowCount, .telemetryBytesMax,
    ]

    /// Myelin's way, for a value that the setting's row does not allow.
    package static let adviceOnValues = [
        "log.dirs": "A node has exactly one data folder. Join the disks with RAID or LVM, or run a broker for each.",
        "authorizer.class.name": "Myelin loads no plug-ins. Choose StandardAuthorizer, which has ACLs and roles.",
        "group.consumer.assignors": "Myelin loads no plug-ins. Choose uniform, range or both.",
        "group.share.assignors": "Myelin loads no plug-ins. Remove the setting.",
        "sasl.enabled.mechanisms": "Choose among SCRAM-SHA-256, SCRAM-SHA-512, PLAIN, OAUTHBEARER and GSSAPI.",
        "ssl.enabled.protocols": "Choose TLSv1.2, TLSv1.3 or both.",
    ]

    /// The value that a node starts with in place of `value`, and a warning if the node will not do what was asked.
    ///
    /// A value that the setting's row allows is never changed.
    public static func fitted(name: String, value: String) -> (value: String, warning: String?) {
        if name == "metadata.log.dir" {
            return (value, "\(name) has no effect. The metadata log is in log.dirs, which must be on a durable volume.")
        }
        guard let row = SettingsTable.broker[name] else { return (value, nil) }
        let text = value.trimmingSpaces
        if (try? row.checked(text)) != nil {
            guard let group = group(of: name), !group.accepted.contains(text) else { return (value, nil) }
            return (value, "\(name)=\(text) has no effect. \(group.explanation)")
        }
        if let unlimited = unlimitedValues.first(where: { $0.key == row })?.value, let number = Int64(text), number < 0
        {
            return (unlimited, nil)
        }
        guard let (used, reason) = substitute(for: text, of: row) else { return (value, nil) }
        return (used, "\(name) is \(used) in place of \(text). \(reason)")
    }

    /// Kafka reads any negative number as "no limit".
    private static let unlimitedValues: [BrokerSetting: String] = [
        .connectionsIdleMilliseconds: String(Int64.max), .queuedRequestBytesMax: "-1", .logRetentionMilliseconds: "-1",
        .logRetentionMinutes: "-1", .logRetentionHours: "-1",
    ]

    private static func substitute(for text: String, of row: SettingDefinition) -> (String, String)? {
        switch ListenerSetting(parsing: row.name)?.commonName ?? row.name {
        case "unclean.leader.election.enable" where text.lowercased() == "true":
            return ("false", "Only 'myelin partition elect-leader --unclean' gives up acknowledged records.")
        case "ssl.enabled.protocols":
            let current = [String].split(text).filter { !["TLSv1", "TLSv1.1"].contains($0) }.joined(separator: ",")
            guard !current.isEmpty, (try? row.checked(current)) != nil else { return nil }
            return (current, "Myelin serves no version before TLSv1.2.")
        default:
            guard clamped.contains(where: { $0 == row }), let number = Int64(text), number > 0 else { return nil }
            let nearest: Int64 =
                switch row.allowed {
                case .atLeast(let low): max(number, low)
                case .between(let low, let high): min(max(number, low), high)
                default: number
                }
            return nearest == number ? nil : (String(nearest), "Myelin allows \(row.allowed).")
        }
    }
}
