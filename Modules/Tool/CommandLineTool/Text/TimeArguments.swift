// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser
import Foundation
package import PortalAPI
package import Primitives
import Tenancy

/// The value of an option that takes a duration. Unlike `ExpressibleByArgument`, it can say why it refuses a text.
package protocol DurationOption: Sendable {
    init(reading text: String) throws
    var milliseconds: Int64 { get }
}

package struct DurationArgument: DurationOption {
    package let milliseconds: Int64

    package init(milliseconds: Int64) { self.milliseconds = milliseconds }
    package init(reading text: String) throws { milliseconds = try DurationText.read(text) }
}

/// A duration for which a plain number means seconds.
package struct SecondsArgument: DurationOption {
    package let milliseconds: Int64

    package init(seconds: Int64) { milliseconds = 1000 * seconds }
    package init(reading text: String) throws { milliseconds = try DurationText.read(text, plainUnit: .second) }
}

/// A duration in the seconds that the portal counts.
package struct WholeSeconds: DurationOption {
    package let count: Int64

    package var milliseconds: Int64 { count * 1000 }

    package init(count: Int64) { self.count = count }

    package init(reading text: String) throws {
        let milliseconds = try DurationText.read(text)
        guard milliseconds.isMultiple(of: 1000) else { throw ValidationError("is not a whole number of seconds") }
        count = milliseconds / 1000
    }
}

extension DurationOption {
    /// As the option takes it.
    package var text: String {
        if milliseconds > 0, milliseconds.isMultiple(of: 86_400_000) { return "\(milliseconds / 86_400_000)d" }
        return milliseconds.isMultiple(of: 1000) ? "\(milliseconds / 1000)s" : "\(milliseconds)ms"
    }
}

extension Option {
    package init(wrappedValue: Value, name: NameSpecification = .long, help: ArgumentHelp) where Value: DurationOption {
        var help = help
        help.abstract += " (default: \(wrappedValue.text))"
        self.init(wrappedValue: wrappedValue, name: name, help: help, transform: explained(Value.init(reading:)))
    }

    package init<Length: DurationOption>(name: NameSpecification = .long, help: ArgumentHelp) where Value == Length? {
        self.init(name: name, help: help, transform: explained(Length.init(reading:)))
    }
}

/// Makes an option's `transform` of a parser whose refusals continue a sentence about the text.
package func explained<Value>(_ read: @escaping @Sendable (String) throws -> Value)
    -> @Sendable (String) throws -> Value
{
    { text in
        do {
            return try read(text)
        } catch {
            throw ValidationError("it \(error)")
        }
    }
}

extension CommandEnvironment {
    /// Says how a duration was read, for those that decide when data is deleted.
    package func tell(_ name: String, lasts milliseconds: Int64) {
        console.note("\(name) is \(RetentionText.text(milliseconds: milliseconds))".printable)
    }
}

extension Timestamp {
    /// Reads a time or an age. A day stands for its start.
    package init(reading text: String, now: Timestamp = Date.timestamp) throws(TypedTime.Refusal) {
        // In Kafka's protocol, negative times have other meanings, such as "latest".
        self = Swift.max(try TypedTime(text, at: now).start, Timestamp(0))
    }
}
