// SPDX-License-Identifier: Apache-2.0

/// Says where the data and the attributes of a CloudEvent stand in the paths. Both modes ask here, and so agree.
struct EventPaths {
    private let inspection: Inspection

    init(_ inspection: Inspection) { self.inspection = inspection }

    /// A path may begin at `data` or below it.
    func state(ofData name: String, from outer: PathState = .bare) -> PathState {
        let next = state(below: name, as: .row, from: outer)
        guard name != EventBinding.dataName, inspection.isMasking || next == outer || next == .notBegun else {
            return next
        }
        return state(below: EventBinding.dataName, as: .row, from: next)
    }

    /// A mask finds an attribute also by the name of its header.
    func state(ofAttribute name: String, from outer: PathState = .bare) -> PathState {
        guard inspection.isMasking else {
            // The subject `id` means the data's. The event with the id 42 is not about the customer 42.
            return name == "id" ? .notBegun : state(below: name, from: outer)
        }
        return state(below: name, from: state(below: EventBinding.headerPrefix + name, from: outer))
    }

    /// For any header of a record that is masked.
    func state(ofHeader name: String, as role: FieldRole = .data) -> PathState {
        EventBinding.attribute(inHeader: name).map { state(ofAttribute: $0) }
            ?? state(below: name, as: role, from: .bare)
    }

    /// Runs a walk from `.bare` whose fields lie below `data`. What is outside of any field stays bare.
    func within<Value, Failure>(_ data: PathState, _ walk: () throws(Failure) -> Value) throws(Failure) -> Value {
        let matcher = inspection.plans.matcher
        let outer = exchange(&matcher.origin, with: data == .notBegun ? .bare : data)
        defer { matcher.origin = outer }
        return try walk()
    }

    private func state(below name: String, as role: FieldRole = .data, from outer: PathState) -> PathState {
        inspection.plans.matcher.state(below: name, as: role, from: outer, inspection.budget)
    }
}
