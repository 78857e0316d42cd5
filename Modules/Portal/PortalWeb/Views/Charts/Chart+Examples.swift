// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Usage

extension Chart {
    package static let examples = [
        example,
        Chart(
            .stackedBars, over: .days(Day(number: 0)...Day(number: 1)),
            [Series("Written", whole: [10, 30]), Series("Read", whole: [0, 20])], unit: .bytes,
            links: [UsagePath.costs, nil]),
        Chart(.bars, over: .categories(["<Oslo>", "Rome"]), [Series("Refunds", [-2.5, 7])], unit: .number),
    ]

    static var example: Chart {
        let times = (0..<4).map { (step: Int64) in Timestamp(1_830_211_200_000 + step * 600_000) }
        return Chart(
            .lines, over: .times(times), [Series("reports.daily", whole: [0, 40, nil, 15])], unit: .records,
            events: [
                Event("Reassignment started", at: times[1]),
                Event("Broker 5: slow disk", at: times[2], until: times[3], isWarning: true),
            ])
    }
}
