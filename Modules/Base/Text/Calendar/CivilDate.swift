// SPDX-License-Identifier: Apache-2.0

/// A day of the proleptic Gregorian calendar, in which the year before 1 is 0.
///
/// The arithmetic is Howard Hinnant's. Its years begin in March, so that the leap day comes last, and its eras are the
/// 400 years after which the calendar repeats.
package struct CivilDate: Hashable, Sendable {
    private static let eraDayCount = 146_097
    /// Days from 0000-03-01, when era 0 begins, to 1970-01-01.
    private static let daysBeforeEpoch = 719_468

    package let year: Int
    /// From 1 to 12.
    package let month: Int
    /// From 1 to 31.
    package let day: Int

    /// Nil for a day that the calendar does not have.
    package init?(year: Int, month: Int, day: Int) {
        guard (1...12).contains(month), (1...Self.dayCount(ofMonth: month, in: year)).contains(day) else { return nil }
        (self.year, self.month, self.day) = (year, month, day)
    }

    /// - Parameter dayNumber: Days since 1970-01-01.
    package init(dayNumber: Int) {
        let (era, dayOfEra) = (dayNumber + Self.daysBeforeEpoch).floorDivided(by: Self.eraDayCount)
        let yearOfEra = (dayOfEra - dayOfEra / 1_460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
        let daysSinceMarch = dayOfEra - Self.days(inFirstYears: yearOfEra)
        let monthsSinceMarch = (5 * daysSinceMarch + 2) / 153
        month = (monthsSinceMarch + 2) % 12 + 1
        year = era * 400 + yearOfEra + (month <= 2 ? 1 : 0)
        day = daysSinceMarch - Self.days(inFirstMonths: monthsSinceMarch) + 1
    }

    /// The first day of a month.
    ///
    /// - Parameter monthNumber: Months since January 1970.
    package init(monthNumber: Int) {
        let (years, months) = monthNumber.floorDivided(by: 12)
        (year, month, day) = (1970 + years, months + 1, 1)
    }

    /// Days since 1970-01-01.
    package var dayNumber: Int {
        let (era, yearOfEra) = (month <= 2 ? year - 1 : year).floorDivided(by: 400)
        let dayOfEra = Self.days(inFirstYears: yearOfEra) + Self.days(inFirstMonths: (month + 9) % 12) + day - 1
        return era * Self.eraDayCount + dayOfEra - Self.daysBeforeEpoch
    }

    /// Months since January 1970.
    package var monthNumber: Int { (year - 1970) * 12 + month - 1 }

    package var daysSinceNewYear: Int { dayNumber - CivilDate(monthNumber: monthNumber - (month - 1)).dayNumber }

    /// 1970 began on a Thursday.
    package var daysSinceSunday: Int { (dayNumber + 4).floorDivided(by: 7).remainder }

    private static func days(inFirstYears count: Int) -> Int { count * 365 + count / 4 - count / 100 }

    /// From March on, every five months have 153 days.
    private static func days(inFirstMonths count: Int) -> Int { (153 * count + 2) / 5 }

    private static func dayCount(ofMonth month: Int, in year: Int) -> Int {
        switch month {
        case 2: year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) ? 29 : 28
        case 4, 6, 9, 11: 30
        default: 31
        }
    }
}

extension CivilDate: CustomStringConvertible {
    /// `2026-03-01`.
    package var description: String { "\(monthText)-\(day.zeroPadded(to: 2))" }

    /// `2026-03`.
    package var monthText: String { "\(year.zeroPadded(to: 4))-\(month.zeroPadded(to: 2))" }
}

extension SignedInteger {
    /// Rounds the quotient down, so that the remainder of a time before 1970 is not negative.
    @inlinable
    package func floorDivided(by divisor: Self) -> (quotient: Self, remainder: Self) {
        let (quotient, remainder) = quotientAndRemainder(dividingBy: divisor)
        return remainder < 0 ? (quotient - 1, remainder + divisor) : (quotient, remainder)
    }
}
