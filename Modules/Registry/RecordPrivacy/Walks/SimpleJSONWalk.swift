// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// Masks an ordinary JSON object in its bytes, because building a tree takes most of the time of a masked search.
///
/// It leaves to `JSONWalk` whatever has an escape, an exponent, an envelope, an attribute or a masked document in a
/// string. Its result only rules records out of a search, and is never shown.
struct SimpleJSONWalk {
    private static let depthMax = 16
    private static let emptyObject = SharedBytes("{}")

    private let value: SharedBytes
    /// The same without an owner, so that reading it counts no references. No slice of it leaves the walk.
    private let bytes: SharedBytes
    private let inspection: Inspection
    private let matcher: PathMatcher
    private let budget: WorkBudget
    private var position = 0
    private var splices = Splices()
    /// The hashes of the names in the objects that are open. Equal ones only send the value to `JSONWalk`.
    private var names = InlineArray<128, UInt32>(repeating: 0)
    private var nameCount = 0

    private init(_ value: SharedBytes, _ inspection: Inspection) {
        self.value = value
        // Proof: `mask` uses `value` after the walk, which keeps the memory alive.
        bytes = unsafe value.withUnsafeBytes { unsafe SharedBytes(base: $0.baseAddress, count: $0.count, owner: nil) }
        self.inspection = inspection
        matcher = inspection.plans.matcher
        budget = inspection.budget
    }

    /// The masked value of a record; nil if it needs `JSONWalk`.
    static func mask(_ value: SharedBytes, for inspection: Inspection) -> SharedBytes? {
        var walk = SimpleJSONWalk(value, inspection)
        guard walk.take("{"), walk.passMembers(in: .bare, depth: 1, isElement: false), walk.position == value.count,
            value.isUTF8, inspection.budget.spend(steps: value.count / 16)
        else {
            inspection.begin(notingValues: inspection.notesValues, value: value)
            return nil
        }
        return inspection.search == .keyAndHeaders ? emptyObject : walk.splices.applied(to: value) ?? value
    }

    private mutating func passMembers(in state: PathState, depth: Int, isElement: Bool) -> Bool {
        if take("}") { return true }
        let outerCount = nameCount
        repeat {
            guard let place = readString(), take(":"), add(nameAt: place, after: outerCount) else { return false }
            let name = bytes[place].string
            if depth == 1, place.count == 6, name == "before" || name == "schema" { return false }
            if depth == 1, place.count == 11, name == EventBinding.versionName { return false }
            if isElement, name == "value" { return false }
            let next = matcher.state(below: name, from: state, budget)
            let start = position
            guard passValue(in: next, depth: depth, isElement: false) else { return false }
            guard next == .matched, state != .matched, inspection.search == .record else { continue }
            _ = splices.replace(start..<position) {
                $0.writeUTF8("null")
                return true
            }
        } while take(",")
        nameCount = outerCount
        return take("}")
    }

    /// False if the object may have the name already, or if the names are too many.
    private mutating func add(nameAt place: Range<Int>, after outerCount: Int) -> Bool {
        var hash: UInt32 = 0
        for index in place { hash = 131 &* hash &+ UInt32(bytes[index]) }
        for index in outerCount..<nameCount where names[index] == hash { return false }
        guard nameCount < names.count else { return false }
        names[nameCount] = hash
        nameCount += 1
        return true
    }

    private mutating func passValue(in state: PathState, depth: Int, isElement: Bool) -> Bool {
        guard depth < Self.depthMax, budget.spend(bytes: JSONValue.valueByteCount) else { return false }
        if take("{") { return passMembers(in: state, depth: depth + 1, isElement: isElement) }
        if take("[") {
            if take("]") { return true }
            repeat {
                guard passValue(in: state, depth: depth + 1, isElement: true) else { return false }
            } while take(",")
            return take("]")
        }
        guard byte == UInt8(ascii: "\"") else { return passWord(in: state) }
        guard let place = readString(), case .kept? = try? inspection.inspect(place, of: value, in: state) else {
            return false
        }
        return true
    }

    /// A number, a boolean or null.
    private mutating func passWord(in state: PathState) -> Bool {
        let start = position
        defer { skipSpace() }
        while FoldedTexts.isLetter(byte) { position += 1 }
        if position > start { return ["true", "false", "null"].contains(bytes[start..<position].string) }
        if byte == UInt8(ascii: "-") { position += 1 }
        if byte == UInt8(ascii: "0") { position += 1 } else if !skipDigits() { return false }
        if byte == UInt8(ascii: ".") {
            position += 1
            guard skipDigits() else { return false }
        }
        do { return try JSONWalk(inspection).pass(.number(bytes[start..<position].string), in: state) == nil } catch {
            return false
        }
    }

    // MARK: Reading

    /// Zero at the end.
    private var byte: UInt8 { position < bytes.count ? bytes[position] : 0 }

    private mutating func readString() -> Range<Int>? {
        guard byte == UInt8(ascii: "\"") else { return nil }
        let start = position + 1
        var end = start
        while end < bytes.count, case let next = bytes[end], next >= 0x20, next != 0x22, next != 0x5c { end += 1 }
        position = end
        return take("\"") ? start..<end : nil
    }

    @inline(__always)
    private mutating func take(_ character: Unicode.Scalar) -> Bool {
        guard byte == UInt8(ascii: character) else { return false }
        position += 1
        skipSpace()
        return true
    }

    private mutating func skipDigits() -> Bool {
        let start = position
        while FoldedTexts.isDigit(byte) { position += 1 }
        return position > start
    }

    @inline(__always)
    private mutating func skipSpace() {
        while byte == 0x20 || byte == 0x0a || byte == 0x0d || byte == 0x09 { position += 1 }
    }
}
