// SPDX-License-Identifier: Apache-2.0

let usageSettings: [BrokerSetting] = [.usageIntervalMilliseconds]

extension BrokerSetting {
    public static let usageIntervalMilliseconds = BrokerKey<Int>(
        "myelin.usage.interval.ms", .int, default: "60000", .between(100, 60_000), .milliseconds,
        meaning: "How often the broker writes what it has counted to the topic __usage. A crash loses the reads of one "
            + "interval. Brokers count only while that topic exists; a portal creates it.")
}
