// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// Makes up the emptiest value that a list of subschemas accepts: it proposes candidates, and validation decides.
struct JSONBlanks {
    private static let depthMax = 32
    /// The longest string, and the most elements or members, that a schema can ask of a blank.
    private static let countMax = 65_536

    private let rules: JSONRules
    /// The places around this one. A recursive schema must end in another way.
    private var open: [[JSONRule]] = []

    init(_ rules: JSONRules) { self.rules = rules }

    /// - Parameter variant: Different numbers give different values where that is possible, for `uniqueItems`.
    func blank(for place: [JSONRule], variant: Int = 0) -> JSONValue? {
        if variant == 0, rules.accept(.null, place) == true { return .some(.null) }
        guard open.count < Self.depthMax, !open.contains(place) else { return nil }
        var inner = self
        inner.open.append(place)
        let found = rules.firstWay(through: place, for: .hole) { way, _ in
            inner.candidates(along: way, variant: variant).first { rules.accept($0, place) == true }
        }
        return found ?? (variant == 0 ? nil : blank(for: place))
    }

    private func candidates(along way: [JSONRule], variant: Int) -> [JSONValue] {
        let schemas = way.map { rules[$0] }
        let format = schemas.lazy.compactMap(\.format).first
        // Validation does not check formats, so it would let an empty default pass.
        let defaults = schemas.compactMap(\.defaultValue).filter {
            variant == 0 && (format == nil || $0 != .string(""))
        }
        var (strings, numbers, types) = ([JSONSubschema.StringRules](), [JSONSubschema.NumberRules](), Set<String>())
        for schema in schemas {
            switch schema.shape {
            case .constant(let value): return [Self.plain(value)]
            case .enumeration(let values):
                guard rules.budget.spend(steps: values.reduce(0) { $0 + 8 * $1.stepCount }), !values.isEmpty else {
                    return []
                }
                let sorted = values.map(Self.plain).map { ($0.text, $0) }.sorted { $0.0 < $1.0 }.map(\.1)
                return defaults + sorted[(variant % sorted.count)...] + sorted[..<(variant % sorted.count)]
            case .null: return []
            case .boolean: types.insert("boolean")
            case .string(let rules):
                strings.append(rules)
                if rules.isTyped { types.insert("string") }
            case .number(let rules):
                numbers.append(rules)
                if rules.isTyped { types.insert("number") }
            case .array(let rules) where rules.isTyped: types.insert("array")
            case .object(let rules) where rules.isTyped: types.insert("object")
            default: break
            }
        }
        func isWanted(_ type: String) -> Bool { types.isEmpty || types == [type] }
        var found = defaults
        if isWanted("string") { found += texts(strings, format: format, variant: variant).map(JSONValue.string) }
        if isWanted("number") { found += Self.numbers(numbers, variant: variant).map(JSONValue.number) }
        if isWanted("boolean") { found += [.boolean(variant % 2 == 1), .boolean(variant % 2 == 0)] }
        if isWanted("object"), let object = object(along: way, variant: variant) { found.append(object) }
        if isWanted("array"), let array = array(along: way, variant: variant) { found.append(array) }
        return found
    }

    // MARK: Strings and numbers

    private func texts(_ strings: [JSONSubschema.StringRules], format: String?, variant: Int) -> [String] {
        let length = max(0, strings.compactMap(\.minLength).max() ?? 0)
        guard length <= Self.countMax, rules.budget.spend(text: 32 * length) else { return [] }
        func padding(_ text: String) -> String {
            String(repeating: "x", count: max(0, length - text.unicodeScalars.count))
        }
        let formatted = format.flatMap { Self.example(ofFormat: $0, variant: variant) }
        // Addresses and names can grow at their start, and links at their end.
        var found = formatted.map { [$0, $0.hasPrefix("https") ? $0 + padding($0) : padding($0) + $0] } ?? []
        for pattern in strings.compactMap(\.pattern) {
            for branch in 0..<3 {
                func example(extraCount: Int) -> String? {
                    PatternExample.text(
                        of: pattern, extraCount: extraCount, skipsNothing: formatted != nil, branch: branch,
                        variant: variant, budget: rules.budget)
                }
                guard let shortest = example(extraCount: 0) else { continue }
                let missing = padding(shortest)
                found += [example(extraCount: missing.count) ?? shortest, shortest + missing, missing + shortest]
            }
        }
        // The last ones are for `not`, and for patterns that look ahead for kinds of characters.
        let mark = variant == 0 ? "" : "\(variant)"
        return found + ["", "x", "Xx0!Xx0!", "Xx0Xx0Xx"].map { $0 + padding($0 + mark) + mark }
    }

    /// Values that belong to nobody: the epoch, the nil UUID, and the names and addresses reserved for examples.
    private static func example(ofFormat format: String, variant: Int) -> String? {
        let (mark, year) = (variant == 0 ? "" : "\(variant)", 1970 + variant % 8_000)
        func digits(_ value: Int, _ count: Int) -> String { String(("000000000000" + String(value)).suffix(count)) }
        return switch format {
        case "email", "idn-email": "masked\(mark)@example.com"
        case "hostname", "idn-hostname": "masked\(mark).example.com"
        case "uri", "url", "iri", "uri-reference", "iri-reference", "uri-template": "https://example.com/\(mark)"
        case "date-time": "\(year)-01-01T00:00:00Z"
        case "date": "\(year)-01-01"
        case "time": "00:\(digits(variant / 60 % 60, 2)):\(digits(variant % 60, 2))Z"
        case "duration": "P\(variant)D"
        case "uuid": "00000000-0000-0000-0000-\(digits(variant, 12))"
        case "ipv4": "0.0.\(variant / 256 % 256).\(variant % 256)"
        case "ipv6": "::\(variant % 10_000)"
        case "relative-json-pointer": "\(variant)"
        default: nil
        }
    }

    /// Whole numbers come first: clients check `multipleOf` in floating point, where fractions can fail.
    private static func numbers(_ rules: [JSONSubschema.NumberRules], variant: Int) -> [String] {
        let lower = rules.flatMap { [$0.minimum, $0.exclusiveMinimum] }.compactMap(\.self).max()
        let upper = rules.flatMap { [$0.maximum, $0.exclusiveMaximum] }.compactMap(\.self).min()
        let (low, high) = (lower.flatMap { Double($0.text) }, upper.flatMap { Double($0.text) })
        // The search goes away from zero, from the bound that is nearest to it.
        let isDownward = high.map { $0 <= 0 } ?? false
        let start = isDownward ? high ?? 0 : max(low ?? 0, 0)
        func multiples(of unit: Int64, scale: Int) -> [String] {
            var step = Double(unit)
            for _ in 0..<scale { step /= 10 }
            return (0..<12).compactMap { index in
                let distance = Double(index + variant) * (isDownward ? -1 : 1)
                guard let count = Int64(exactly: (start / step).rounded(.towardZero) + distance) else { return nil }
                return "\(Int128(count) * Int128(unit))" + (scale == 0 ? "" : "e-\(scale)")
            }
        }
        var found = multiples(of: 1, scale: 0)
        for divisor in rules.compactMap(\.multipleOf) {
            let scale = min(max(divisor.writtenScale, 0), 36)
            guard let unit = divisor.unscaled(by: scale, digitCountMax: 18).flatMap({ Int64($0) }) else { continue }
            found += multiples(of: abs(unit), scale: scale)
        }
        found += [lower?.text, upper?.text].compactMap(\.self)
        if let low, let high, (high - low).isFinite { found.append("\(low + (high - low) / Double(variant + 2))") }
        return found
    }

    /// Listed numbers are kept in a form such as `1e2`, which a reader would not take for an integer.
    private static func plain(_ value: JSONValue) -> JSONValue {
        switch value {
        case .number(let text): .number(JSONNumber(text).integer.map { "\($0)" } ?? text)
        case .array(let elements): .array(elements.map(plain))
        case .object(let members): .object(members.map { JSONMember($0.name, plain($0.value)) })
        case .null, .boolean, .string: value
        }
    }

    // MARK: Objects and arrays

    private func object(along way: [JSONRule], variant: Int) -> JSONValue? {
        let objects = rules.objects(in: way).map(\.rules)
        let count = objects.compactMap(\.minProperties).max() ?? 0
        guard count <= Self.countMax else { return nil }
        var pending = Set(objects.flatMap(\.required)).sorted().map { ($0, isNeeded: true) }[...]
        // An object has to have some member to differ from the usual blank.
        let wantedCount = max(count, variant == 0 ? 0 : 1)
        var spare = (wantedCount == 0 ? [] : objects.flatMap(\.properties.keys).sorted())[...]
        spare += (0..<wantedCount).map { PropertyName("x\($0)") }
        var (members, names) = ([JSONMember](), Set<PropertyName>())
        while let (name, isNeeded) = pending.popFirst()
            ?? (members.count < wantedCount ? spare.popFirst().map { ($0, false) } : nil)
        {
            guard rules.budget.spend(text: JSONValue.valueByteCount + name.byteCount) else { return nil }
            guard names.insert(name).inserted else { continue }
            guard let value = blank(for: rules.rules(ofMember: name.rawValue, in: way), variant: variant) else {
                if isNeeded { return nil }
                continue
            }
            members.append(JSONMember(name.rawValue, value))
            pending += objects.flatMap { $0.dependentNames[name]?.sorted() ?? [] }.map { ($0, true) }
        }
        return .object(members)
    }

    private func array(along way: [JSONRule], variant: Int) -> JSONValue? {
        let arrays = rules.arrays(in: way)
        let contained = arrays.compactMap { rule, rules in rules.contains.map { (rule.at($0), rules.minContains ?? 1) }
        }
        let count = (arrays.compactMap(\.rules.minItems) + contained.map(\.1) + [variant == 0 ? 0 : 1]).max() ?? 0
        guard count <= Self.countMax, rules.budget.spend(bytes: count * JSONValue.valueByteCount) else { return nil }
        let isUnique = arrays.contains { $0.rules.isUnique }
        var elements: [JSONValue] = []
        for position in 0..<count {
            let place = rules.rules(ofElement: position, in: way) + contained.filter { position < $0.1 }.map(\.0)
            guard let element = blank(for: place, variant: variant + (isUnique ? position : 0)) else { return nil }
            elements.append(element)
        }
        return .array(elements)
    }
}
