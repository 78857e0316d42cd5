// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// What a field is compared with, in each way that it can be read. The field's value chooses among them.
struct Operand: Sendable {
    typealias Finding = FieldFindings.Finding

    /// An instant or a whole day, in nanoseconds since 1970, or else a time of day.
    private struct Time {
        let span: Range<Int128>
        var hasDate = true

        init(span: Range<Int128>) { self.span = span }

        init?(_ text: String) {
            guard let parts = TimeText.parts(of: text) else { return nil }
            let day: Int128 = 86_400_000_000_000
            let start =
                Int128(parts.date?.dayNumber ?? 0) * day + Int128(parts.clockNanoseconds ?? 0)
                - Int128(parts.zoneSeconds ?? 0) * 1_000_000_000
            (span, hasDate) = (start..<start + (parts.clockNanoseconds == nil ? day : 1), parts.date != nil)
        }
    }

    /// JSON has no infinite numbers, so Avro, Protobuf and Python write them as words.
    private static let infinities = ["Infinity": "1e99999", "-Infinity": "-1e99999"]

    let typed: String
    let isNull: Bool
    /// A list or an object, in the form that equal ones share.
    let document: JSONValue?
    /// Set if the operand looks like more than one value.
    let flaw: ConditionFlaw?
    /// Set if a comma could separate either thousands or the fraction.
    let ambiguity: String?
    private let isQuoted: Bool
    /// In lower case. The first is the likeliest.
    private let texts: [String]
    private let number: JSONNumber?
    /// Whether a string with the same number is equal. As a code, `007` differs from `7`.
    private let equalsNumericStrings: Bool
    private let time: Time?
    /// A text that every record with an equal value has, unless it writes a number with an exponent.
    private let clue: Needle?

    init(_ value: Substring, time readTime: RecordFilter.TimeReader) {
        let quoted = QuotedText(leading: value).flatMap { $0.rest.isEmpty ? $0 : nil }
        let text = quoted?.text ?? String(value)
        (typed, isQuoted) = (value.isEmpty ? "nothing" : String(value), quoted != nil)
        texts = [text, quoted?.inner, quoted.map { _ in String(value) }].compactMap { $0?.lowercased() }
        isNull = quoted == nil && text.lowercased() == "null"
        document = "{[".contains(value.first ?? " ") ? JSONValue(document: SharedBytes(text))?.comparable : nil

        let (pointed, groups) = (text.replacing(",", with: "."), text.split(separator: ","))
        let isGrouped =
            groups.count > 1 && groups[1].prefix(while: \.isNumber).count == 3 && Int(groups[0]) ?? 0 != 0
            && Self.number(groups.joined()) != nil
        ambiguity = isGrouped ? "has \(text), whose comma can be read in two ways. Write it as 2500 or 2.5" : nil
        number = isGrouped ? nil : Self.number(pointed)
        equalsNumericStrings = quoted == nil && number != nil && JSONNumber(validating: pointed) != nil

        var time = Time(text)
        if time == nil, quoted == nil, let start = readTime(text, false), let end = readTime(text, true) {
            let first = Int128(start.rawValue) * 1_000_000
            time = Time(span: first..<max(first + 1, Int128(end.rawValue) * 1_000_000))
        }
        self.time = time
        flaw = quoted == nil && document == nil ? Self.flaw(of: text) : nil

        let digits = pointed.drop(while: "+-0".contains).prefix(while: \.isNumber)
        let word = number == nil ? text : texts[0].contains("e") ? "" : String(digits)
        let hasClue = quoted == nil && !isNull && document == nil && time == nil && text.allSatisfy(\.isASCII)
        clue = hasClue && !word.isEmpty ? Needle(word) : nil
    }

    var isFigure: Bool { number != nil || time != nil }

    /// Also takes a plus sign, leading zeros, and a fraction without a zero before it.
    private static func number(_ text: String) -> JSONNumber? {
        let unsigned = text.dropFirst("+-−".contains(text.first ?? " ") ? 1 : 0)
        guard let first = unsigned.first, first.isNumber || first == "." else { return nil }
        let digits = unsigned.drop { $0 == "0" }
        let sign = "-−".contains(text.first ?? " ") ? "-" : ""
        return JSONNumber(validating: sign + (digits.first?.isNumber == true ? "" : "0") + digits)
    }

    private static func flaw(of text: String) -> ConditionFlaw? {
        let words = text.lowercased().split(whereSeparator: \.isWhitespace)
        let hasSign = text.drop { !$0.isWhitespace && $0 != "," && $0 != ";" }.contains(where: "=<>".contains)
        let isCertain = hasSign || "=>~\"'".contains(text.first ?? " ")
        guard isCertain || words.count > 1 && words.contains(where: { $0 == "and" || $0 == "or" }) else { return nil }
        return ConditionFlaw(
            "takes \(text) as one value. If it is one, put it in quotation marks. Otherwise join whole comparisons, "
                + "as in store = Frome or store = Elgin", isCertain: isCertain)
    }

    func cannotOccur(in bytes: SharedBytes, _ budget: WorkBudget) -> Bool {
        guard let clue, !clue.occurs(in: bytes, budget) else { return false }
        guard number != nil, bytes.count > 2 else { return true }
        return !(1..<bytes.count).contains { bytes[$0] | 0x20 == UInt8(ascii: "e") && bytes[$0 - 1] &- 0x30 < 10 }
    }

    func equality(with value: JSONValue, _ budget: WorkBudget) -> Finding {
        switch value {
        case .null: return isNull ? .matched : .null
        case .number(let text) where value.isNonFinite && texts[0] == text.lowercased(): return .matched
        case .string(let text):
            guard budget.spend(steps: text.utf8.count / 4) else { return .unseen }
            if texts.contains(text.lowercased()) && (value != maskedValue || typed.contains("•")) { return .matched }
            if value == maskedValue { return .masked }
            if equalsNumericStrings, text.utf8.first.map({ $0 <= 0x39 }) == true, JSONNumber(validating: text) == number
            {
                return .matched
            }
            return isNull ? .compared : timeOrder(of: text, among: 0...0) ?? .compared
        case _ where isNull: return .compared
        case .boolean(let flag) where texts[0] == "true" || texts[0] == "false":
            return texts[0] == "\(flag)" ? .matched : .compared
        case .array where document != nil, .object where document != nil:
            return budget.spend(steps: 4 * value.stepCount) && value.comparable == document ? .matched : .compared
        default: return order(of: value, among: 0...0, budget)
        }
    }

    /// - Parameter orders: Those that make a match: -1 if the value is less than the operand, 0 if equal, 1 if more.
    func order(of value: JSONValue, among orders: ClosedRange<Int>, _ budget: WorkBudget) -> Finding {
        func finding<Value: Comparable>(_ value: Value, _ operand: Value) -> Finding {
            orders.contains(value < operand ? -1 : value == operand ? 0 : 1) ? .matched : .compared
        }
        switch value {
        // The caller goes on with a list's elements.
        case .null, .array: return .null
        case .boolean: return .otherKind("true or false, which only = and != compare")
        case .object: return .otherKind("fields of its own")
        case .number(let text):
            guard let number, budget.spend(steps: text.utf8.count / 4) else {
                return .otherKind("numbers, such as 2500 or 12.5")
            }
            return text == "NaN" ? .null : finding(JSONNumber(Self.infinities[text] ?? text), number)
        case .string(let text):
            guard value != maskedValue, budget.spend(steps: text.utf8.count / 4) else { return .masked }
            if let finding = timeOrder(of: text, among: orders) { return finding }
            guard isFigure, !isQuoted else { return finding(text.lowercased(), texts[0]) }
            guard let number, let own = Self.number(Self.infinities[text] ?? text) else {
                return .otherKind("text. To compare texts, put the value in quotation marks")
            }
            return finding(own, number)
        }
    }

    /// Nil unless the text is a time. A date counts as its first instant.
    private func timeOrder(of text: String, among orders: ClosedRange<Int>) -> Finding? {
        guard let own = Time(text) else { return nil }
        guard let time, time.hasDate == own.hasDate else {
            return .otherKind(own.hasDate ? "times, such as 2027-01-31 or 2027-01-31 14:30" : "times, such as 14:30")
        }
        let start = own.span.lowerBound
        return orders.contains(time.span.contains(start) ? 0 : start < time.span.lowerBound ? -1 : 1)
            ? .matched : .compared
    }
}
