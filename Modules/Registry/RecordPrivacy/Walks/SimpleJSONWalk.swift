// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// Masks an ordinary JSON object in its bytes, because building a tree takes most of the time of a masked search.
///
/// It leaves to `JSONWalk` whatever has an escape, an envelope, an attribute or a masked document in a string. Its
/// result only rules records out of a search, and is never shown.
struct SimpleJSONWalk {
    private static let depthMax = 16
    private static let emptyObject = SharedBytes("{}")

    private let value: SharedBytes
    /// The same without an owner, so that reading it counts no references. No slice of it leaves the walk.
    private let bytes: SharedBytes
    private let inspection: Inspection
    private let matcher: PathMatcher
    private let budget: WorkBudget
    private var cursor: JSONCursor
    private var names = JSONNames()
    private var splices = Splices()

    private init(_ value: SharedBytes, _ inspection: Inspection) {
        self.value = value
        // Proof: `mask` uses `value` after the walk, which keeps the memory alive.
        bytes = unsafe value.withUnsafeBytes { unsafe SharedBytes(base: $0.baseAddress, count: $0.count, owner: nil) }
        cursor = JSONCursor(bytes, depthMax: Self.depthMax)
        self.inspection = inspection
        matcher = inspection.plans.matcher
        budget = inspection.budget
    }

    /// The masked value of a record; nil if it needs `JSONWalk`.
    static func mask(_ value: SharedBytes, for inspection: Inspection) -> SharedBytes? {
        var walk = SimpleJSONWalk(value, inspection)
        guard walk.passDocument(), value.isUTF8, inspection.budget.spend(steps: value.count / 16) else {
            inspection.begin(notingValues: inspection.notesValues, value: value)
            return nil
        }
        return inspection.search == .keyAndHeaders ? emptyObject : walk.splices.applied(to: value) ?? value
    }

    private mutating func passDocument() -> Bool {
        do {
            // A message in Protobuf can begin with white space and a brace.
            guard case .object = try cursor.readToken(), cursor.position == 1 else { return false }
            return try passMembers(in: .bare, isOutermost: true, isElement: false) && cursor.isAtEnd
        } catch {
            return false
        }
    }

    private mutating func passMembers(in state: PathState, isOutermost: Bool = false, isElement: Bool) throws(JSONFault)
        -> Bool
    {
        var object = names.open()
        while let string = try cursor.readName(of: &object, among: &names) {
            guard !string.hasEscapes else { return false }
            let name = bytes[string.content].string
            if isOutermost, string.content.count == 6, name == "before" || name == "schema" { return false }
            if isOutermost, string.content.count == 11, name == EventBinding.versionName { return false }
            if isElement, name == "value" { return false }
            let next = matcher.state(below: name, from: state, budget)
            let start = cursor.position
            guard try passValue(in: next, isElement: false) else { return false }
            guard next == .matched, state != .matched, inspection.search == .record else { continue }
            _ = splices.replace(start..<cursor.position) {
                $0.writeUTF8("null")
                return true
            }
        }
        return true
    }

    private mutating func passValue(in state: PathState, isElement: Bool) throws(JSONFault) -> Bool {
        guard budget.spend(bytes: JSONValue.valueByteCount) else { return false }
        switch try cursor.readToken() {
        case .object: return try passMembers(in: state, isElement: isElement)
        case .array:
            while try cursor.hasElement() {
                guard try passValue(in: state, isElement: true) else { return false }
            }
            return true
        case .string(let string):
            guard !string.hasEscapes, case .kept? = try? inspection.inspect(string.content, of: value, in: state) else {
                return false
            }
            return true
        case .number(let place):
            do { return try JSONWalk(inspection).pass(.number(bytes[place].string), in: state) == nil } catch {
                return false
            }
        case .boolean, .null: return true
        }
    }
}
