// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch
package import SchemaRegistry
package import Text

/// Masks single records for a person, who has to tell a masked field from an empty one.
///
/// `remainder` hides what a broker hides. `marked` runs the same walk over the decoded remainder, and writes `•••`
/// where a broker writes a blank. It never sees a masked value.
package struct MaskedView {
    /// What an application with a masked grant gets of a record.
    package struct Remainder {
        package let record: Record
        /// Whether a string or number outside of any field may be a blank.
        package let hasBlankedBareValue: Bool
    }

    fileprivate let inspection: Inspection
    fileprivate let terms: MaskedRecord.Terms
    fileprivate let isLatest: Bool

    /// Nil if the brokers withhold the record. If that is because of its size, `budget` runs out.
    package func remainder(of record: Record, _ budget: WorkBudget) -> Remainder? {
        while true {
            let masked = try? MaskedRecord(record, inspection, terms, isLatest: isLatest)
            if inspection.plans.maybeAdoptTags() { continue }
            guard charge(budget), let masked else { return nil }
            return Remainder(record: masked.record, hasBlankedBareValue: inspection.hasBlankedBareValue)
        }
    }

    /// Whether the last record has no remainder because a masked column may have another name in it.
    package var hasUnknownColumn: Bool { inspection.hasUnknownColumn }

    /// The same but for white space, by a faster walk. It only serves to rule a record out of a search.
    ///
    /// - Parameter readsValue: If not, the value may be left empty.
    package func remainder(toSearch record: Record, readsValue: Bool = true, _ budget: WorkBudget) -> Remainder? {
        inspection.search = readsValue ? .record : .keyAndHeaders
        defer { inspection.search = nil }
        return remainder(of: record, budget)
    }

    /// A decoded key or value of a remainder, with `•••` for its masked fields and for what is outside of any field.
    ///
    /// - Parameter synonyms: For a name in `value`, the other names that its schema gives the field.
    package func marked(_ value: JSONValue, synonyms: [String: [String]] = [:], _ budget: WorkBudget) -> JSONValue {
        marked(value, nil, synonyms, budget) { .bare }
    }

    /// `marked` for a part of a record that may be a CloudEvent in binary mode.
    package func marked(
        _ value: JSONValue, as part: RecordPart, of remainder: Remainder, synonyms: [String: [String]],
        _ budget: WorkBudget
    ) -> JSONValue {
        marked(
            value, nil, synonyms, budget, isEventData: part == .value && EventBinding.isBinary(remainder.record.headers)
        ) { .bare }
    }

    /// `marked` for the payload of Connect's JSON.
    package func marked(
        payload: JSONValue, _ schema: ConnectSchema, as part: RecordPart, of remainder: Remainder, _ budget: WorkBudget
    ) -> JSONValue {
        marked(payload, schema, [:], budget) {
            inspection.weighsBareValues = !remainder.hasBlankedBareValue
            return ConnectWalk.state(ofPayloadWith: schema, in: part, from: .bare, inspection)
        }
    }

    /// `marked` for a header with text, which counts as a field with a string.
    package func marked(header name: SharedBytes, _ text: SharedBytes, _ budget: WorkBudget) -> JSONValue {
        marked(.string(text.string), nil, [:], budget) {
            EventPaths(inspection).state(ofHeader: name.string)
        }
    }

    private func marked(
        _ value: JSONValue, _ schema: ConnectSchema?, _ synonyms: [String: [String]], _ budget: WorkBudget,
        isEventData: Bool = false, from start: () -> PathState
    ) -> JSONValue {
        inspection.begin(notingValues: false)
        inspection.markingSynonyms = synonyms
        defer { inspection.markingSynonyms = nil }
        let state = start()
        let paths = EventPaths(inspection)
        let masked = paths.within(isEventData ? paths.state(ofData: EventBinding.dataName) : .bare) {
            try? JSONWalk(inspection).pass(whole: value, schema, in: state) ?? .kept(value)
        }
        guard charge(budget), state != .matched, let masked else { return MaskedJSON.hole.marked }
        return masked.marked
    }

    /// Passes the work of the last walk on to the caller's budget. False if either budget has run out.
    private func charge(_ budget: WorkBudget) -> Bool {
        let own = inspection.budget
        return budget.releasing { budget.spend(steps: own.stepCount, bytes: own.refusal == nil ? 0 : own.byteCount) }
            && own.refusal == nil
    }
}

extension RecordMasker {
    /// Runs `work` with a view, which must not outlive it. The parameters are those of `mask`.
    package func viewing<Value>(
        by mask: TopicMask, registry: RegistryImage, isLatest: Bool, _ work: (MaskedView) -> Value
    ) -> Value {
        inspecting(by: mask, registry: registry) {
            work(MaskedView(inspection: $0, terms: MaskedRecord.Terms(mask), isLatest: isLatest))
        }
    }
}

extension MaskedJSON {
    /// The value with `•••` in each hole.
    var marked: JSONValue { filled(with: RecordSchemas.Decoded.maskedValue) }
}
