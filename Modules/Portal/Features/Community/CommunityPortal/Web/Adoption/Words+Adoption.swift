// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Ledger
internal import PortalWeb
internal import Primitives
internal import Text
internal import Usage

// The terms of adoption as the pages say them.

extension Quantity {
    func words(in currency: Currency) -> String {
        switch unit {
        case .count: Wording.grouped(number)
        case .percent: "\(number) %"
        case .stage: AdoptionStage(rawValue: Int(number))?.words ?? "\(number)"
        case .seconds: Wording.duration(milliseconds: number.clampedTimes(1_000))
        case .bytes: Wording.decimalBytes(number)
        case .money: currency.roundWords(number)
        }
    }
}

extension AdoptionFigure {
    func words(_ value: Int64?, in currency: Currency) -> String {
        value.map { Quantity($0, unit).words(in: currency) } ?? "No facts"
    }
}

extension AdoptionReport {
    func words(_ figure: AdoptionFigure) -> String { runningMonth.words(figure, in: currency) }

    /// Tells a goal whose figure is not judged yet from one without facts.
    func tag(of progress: GoalProgress) -> Tag {
        progress.state == .unknown && self[progress.goal.figure].isTooEarly ? Tag("too early") : progress.tag
    }
}

extension AdoptionMonth {
    func words(_ figure: AdoptionFigure, in currency: Currency) -> String {
        if figure == .value, let unconfirmedValue { return "\(currency.roundWords(unconfirmedValue)), unconfirmed" }
        return isTooEarly(for: figure) ? ObservedPeriod.tooEarly : figure.words(self[figure], in: currency)
    }
}

extension AdoptionStage {
    /// `4 · connected`
    var words: String { "\(rawValue) · \(name)" }
}

extension Currency {
    /// `250,000 EUR`. An estimate for a year has no use for cents, unless it is small.
    func roundWords(_ amount: Int64) -> String {
        let unit = (0..<digitCount).reduce(Int64(1)) { unit, _ in unit * 10 }
        guard amount >= 100 * unit || amount % unit == 0 else { return words(amount) }
        return "\(Wording.grouped(amount.clampedPlus(unit / 2) / unit)) \(self)"
    }
}

extension GoalProgress {
    fileprivate var tag: Tag {
        switch state {
        case .reached: Tag("reached", .good)
        case .onCourse: Tag("on course", .good)
        case .behind: Tag("behind", .warning)
        case .missed: Tag("missed", .bad)
        case .unknown: Tag("no facts")
        }
    }
}

extension String {
    /// With a capital first letter.
    var asHeading: String { prefix(1).uppercased() + dropFirst() }
}
