// SPDX-License-Identifier: Apache-2.0

import Settings

/// One thing that the portal is to do so that it has what files declare.
struct Change: Sendable {
    enum Action: String, Sendable {
        case create, change
        /// Somebody else has to agree.
        case ask
        /// Somebody was asked already: there is nothing to do.
        case wait
    }

    struct Field: Equatable, Sendable {
        let name: String
        /// nil where nothing is set: then the cluster's default counts.
        let old, new: String?

        init(_ name: String, from old: String?, to new: String?) {
            self.name = name
            self.old = old?.isEmpty == true ? nil : old
            self.new = new?.isEmpty == true ? nil : new
        }
    }

    var action: Action
    /// `topic payments.orders`.
    let subject: String
    var fields: [Field] = []
    /// In this order; where the first leads to a request, the others wait for the next time.
    var calls: [PortalCall]
    /// Says what stands against the change.
    var check: PortalCall?
    /// Where it is declared.
    let place: String
    /// What people should know before it is made.
    var notes: [String] = []
}

extension Change.Field {
    var text: String {
        let new = new.map(readable) ?? "unset"
        return old.map { "\(readable($0)) → \(new)" } ?? new
    }

    /// Adds to a time or a size of a topic's setting what it is in larger units.
    private func readable(_ value: String) -> String {
        guard let number = Int64(value), number >= 1_000 else { return value }
        return switch SettingsTable.topic[name]?.unit {
        case .milliseconds: "\(value) (\(Units.duration(milliseconds: number)))"
        case .bytes: "\(value) (\(Units.bytes(number)))"
        default: value
        }
    }
}
