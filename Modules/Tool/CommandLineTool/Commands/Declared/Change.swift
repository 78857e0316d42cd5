// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import Settings
import Text

/// One step that brings the portal in line with what the files declare.
package struct Change: Sendable {
    package enum Action: String, Sendable {
        case create, change, remove
        /// The change needs another person's approval.
        case ask
        /// Another person has to approve this change, or one that it needs, so there is nothing to do yet.
        case wait
    }

    package struct Field: Equatable, Sendable {
        let name: String
        /// nil where nothing is set: then the cluster's default counts.
        let old, new: String?

        package init(_ name: String, from old: String?, to new: String?) {
            self.name = name
            self.old = old?.isEmpty == true ? nil : old
            self.new = new?.isEmpty == true ? nil : new
        }
    }

    var action: Action
    /// `topic payments.orders`.
    let subject: String
    var fields: [Field] = []
    /// The calls to make, in order.
    var calls: [any PortalRequest]
    /// A call that reports what would prevent the change.
    var check: PortalCall<TopicCheck>?
    /// A call that is refused if the query of a derived topic would be.
    var queryCheck: PortalCall<DerivedCheck>?
    /// Takes the place of the last call if that would weaken a topic's protection: the same edit, with a reason.
    var asking: (any PortalRequest)?
    /// The records that it destroys. The portal refuses it until `acceptLoss` is called.
    var loss: RecordLossView?
    /// The edit of a derived topic that accepts the loss of this name.
    var accepting: (@Sendable (String) -> any PortalRequest)?
    /// The topic that it takes from another tenant.
    var takenTopic: String?
    /// Where it is declared.
    let place: String
    /// What people should know before it is made.
    var notes: [String] = []
    /// The subjects of earlier changes that must have been made, and not only asked for.
    package var prerequisites: [String] = []
    /// The subjects of other things that it creates, which later changes may need.
    var byproducts: [String] = []
    /// Neighbours with the same batch do not depend on each other, and may be made at the same time.
    var batch: String?
    /// Whether it may take away the role that the other changes need, so that it has to come last.
    var endsOwnRole = false

    var results: [String] { [subject] + byproducts }
}

extension Change {
    package init(
        action: Action, subject: String, fields: [Field] = [], call: any PortalRequest, place: String,
        notes: [String] = []
    ) {
        self.init(action: action, subject: subject, fields: fields, calls: [call], place: place, notes: notes)
    }

    /// A change that is waiting for an open request.
    init(waitingFor request: RequestView, at place: String) {
        self.init(
            action: .wait, subject: request.subject, calls: [], place: place,
            notes: ["request \(request.id) of \(request.createdBy) is open"])
    }

    mutating func note(_ loss: RecordLossView) {
        self.loss = loss
        notes.append("\(loss.problem); apply needs --accept \(loss.name)")
    }

    /// The edit of a topic is the last of its calls.
    mutating func acceptLoss() {
        if let loss, let accepting { calls = [accepting(loss.name)] }
        guard let loss, let edit = calls.last as? PortalCall<TopicItem>,
            edit.operation.line == TopicEndpoints.editTopic.operation.line
        else { return }
        calls[calls.count - 1] = edit.accepting(loss.name)
    }

    /// The failure, after the location and subject of this change.
    func explained(_ failure: Failure) -> Failure {
        Failure("\(place): \(subject): \(failure.message)", advice: failure.advice, status: failure.status)
    }

    func refusal(_ violation: ViolationView) -> Failure {
        Failure(
            "\(place): \(subject): '\(violation.field)' \(violation.rule)",
            advice: violation.validValue.isEmpty ? [] : ["A valid value: \(violation.validValue)"])
    }
}

extension [Change] {
    /// Keeps the order, but postpones each change until its prerequisites are made. No fixed order would do: a derived
    /// topic may read one product, and be part of another.
    func afterTheirPrerequisites() -> [Change] {
        var ordered: [Change] = []
        var rest = self
        while !rest.isEmpty {
            var missing = Set(rest.flatMap(\.results))
            var postponed: [Change] = []
            for change in rest {
                if change.prerequisites.contains(where: missing.contains) {
                    postponed.append(change)
                } else {
                    ordered.append(change)
                    missing.subtract(change.results)
                }
            }
            // The portal refuses the first change of a cycle, and names what it lacks.
            guard postponed.count < rest.count else { break }
            rest = postponed
        }
        return ordered + rest
    }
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
        case .milliseconds: "\(value) (\(Wording.compactDuration(milliseconds: number)))"
        case .bytes: "\(value) (\(Wording.bytes(number)))"
        default: value
        }
    }
}

extension [Change.Field] {
    /// Notes and returns the new value if its text differs from that of the old one.
    package mutating func changed<Value>(_ name: String, _ old: Value?, _ new: Value?, text: (Value) -> String)
        -> Value?
    {
        guard let new, text(new) != old.map(text) ?? "" else { return nil }
        append(Change.Field(name, from: old.map(text), to: text(new)))
        return new
    }
}
