// SPDX-License-Identifier: Apache-2.0

internal import Text

/// Finds what keeps one schema from reading all data of another, by the rules of Avro's own library.
struct AvroComparison {
    /// The deepest nesting of types, counted through named types.
    private static let depthMax = 256
    /// The most reasons reported; more would not help the user.
    static let reasonCountMax = 100

    private struct Pair: Hashable {
        var reader: Int
        var writer: Int
    }

    private let reader: [AvroDefinition]
    private let writer: [AvroDefinition]
    private let budget: WorkBudget
    /// The result for each pair of named types. It is empty while the pair is being compared.
    private var found: [Pair: [Incompatibility]] = [:]
    private var depth = 0
    /// Two schemas of 25,000 fields take 50,000 steps; only contrived ones take the product of their sizes.
    private var stepsLeft = 1 << 20
    /// The reader's fields that lead to the type at hand.
    private var fieldNames: [String] = []
    /// Avro's library does not count these as incompatible, so `compare` does not return them.
    private(set) var scaleChanges: [ScaleChange] = []

    init(reader: [AvroDefinition], writer: [AvroDefinition], budget: WorkBudget) {
        self.budget = budget
        self.reader = reader
        self.writer = writer
    }

    /// - Parameter path: where the reader's `type` is; empty for the whole schema.
    mutating func compare(_ type: AvroType, _ written: AvroType, at path: String) -> [Incompatibility] {
        depth += 1
        defer { depth -= 1 }
        guard depth <= Self.depthMax, stepsLeft > 0, budget.spend(steps: 1 + path.utf8.count / 16) else {
            return [tooEntangled(at: path)]
        }
        switch (type.form, written.form) {
        case (.primitive(let primitive), .primitive(let writtenPrimitive)) where primitive.reads(writtenPrimitive):
            if primitive == .bytes { compareScales(type, written) }
            return []
        case (.array(let element), .array(let written)):
            return compare(element, written, at: "\(path)/items")
        case (.map(let value), .map(let written)):
            return compare(value, written, at: "\(path)/values")
        case (.union(let branches), .union(let writtenBranches)):
            return writtenBranches.enumerated().flatMap { findBranch(of: branches, for: $1, at: "\(path)/\($0)") }
        case (.union(let branches), _):
            return findBranch(of: branches, for: written, at: path)
        case (_, .union(let writtenBranches)):
            return writtenBranches.enumerated().flatMap { compare(type, $1, at: "\(path)/\($0)") }
        case (.named(let place), .named(let writtenPlace)):
            if case .fixed = reader[place].body { compareScales(type, written) }
            return compare(Pair(reader: place, writer: writtenPlace), at: path)
        default:
            return [mismatch(type, written, at: path)]
        }
    }

    private mutating func findBranch(
        of branches: [AvroType], for written: AvroType, at path: String
    ) -> [Incompatibility] {
        let name = written.form.name(among: writer)
        guard stepsLeft > 0, budget.spend(steps: branches.count * (1 + name.utf8.count / 16)) else {
            return [tooEntangled(at: path)]
        }
        stepsLeft -= branches.count
        let isRead = branches.contains { branch in
            if case .named(let place) = branch.form, case .named(let writtenPlace) = written.form,
                !reader[place].isCalled(writer[writtenPlace].name)
            {
                return false
            }
            return compare(branch, written, at: "").isEmpty
        }
        guard !isRead else { return [] }
        return [reason("MISSING_UNION_BRANCH", path, "No type of the union reads '\(name)'.")]
    }

    private mutating func compare(_ pair: Pair, at path: String) -> [Incompatibility] {
        // All reasons are listed where the pair first occurs. Later occurrences repeat only the first one.
        if let known = found[pair] { return Array(known.prefix(1)) }
        found[pair] = []
        let reasons = Array(compare(reader[pair.reader], writer[pair.writer], at: path).prefix(Self.reasonCountMax))
        found[pair] = reasons
        return reasons
    }

    private mutating func compare(
        _ type: AvroDefinition, _ written: AvroDefinition, at path: String
    ) -> [Incompatibility] {
        var reasons: [Incompatibility] = []
        if !type.isCalled(written.name) {
            let message = "The type is called '\(type.name)', in the data '\(written.name)'. Add that name as an alias."
            reasons.append(reason("NAME_MISMATCH", "\(path)/name", message))
        }
        switch (type.body, written.body) {
        case (.record(let fields, _), .record(let writtenFields, _)):
            reasons += compare(fields, writtenFields, at: "\(path)/fields")
        case (.enumeration(let symbols, let fallback), .enumeration(let writtenSymbols, _)):
            budget.spend(steps: symbols.count + writtenSymbols.count)
            let missing = Set(writtenSymbols).subtracting(symbols).sorted()
            if !missing.isEmpty, fallback == nil {
                let message = "The enum has no default and lacks \(missing.joined(separator: ", "))."
                reasons.append(reason("MISSING_ENUM_SYMBOLS", "\(path)/symbols", message))
            }
        case (.fixed(let byteCount), .fixed(let writtenByteCount)):
            if byteCount != writtenByteCount {
                let message = "The type has \(byteCount) bytes, in the data \(writtenByteCount)."
                reasons.append(reason("FIXED_SIZE_MISMATCH", "\(path)/size", message))
            }
        default:
            return [mismatch(type.body.kind, written.body.kind, at: path)]
        }
        return reasons
    }

    private mutating func compare(
        _ fields: [AvroField], _ writtenFields: [AvroField], at path: String
    ) -> [Incompatibility] {
        stepsLeft -= fields.count + writtenFields.count
        let places = Dictionary(uniqueKeysWithValues: writtenFields.enumerated().map { ($1.name, $0) })
        return fields.enumerated().flatMap { index, field -> [Incompatibility] in
            let path = "\(path)/\(index)"
            let matches = Set(([field.name] + field.aliases).compactMap { places[$0] })
            guard let match = matches.first else {
                guard field.defaultValue == nil else { return [] }
                let message = "The field '\(field.name)' has no default, and the data has no such field."
                return [reason("READER_FIELD_MISSING_DEFAULT_VALUE", path, message)]
            }
            guard matches.count == 1 else {
                let message = "The field '\(field.name)' and its aliases name several fields of the data."
                return [reason("NAME_MISMATCH", path, message)]
            }
            fieldNames.append(field.name)
            defer { fieldNames.removeLast() }
            return compare(field.type, writtenFields[match].type, at: "\(path)/type")
        }
    }

    private mutating func compareScales(_ type: AvroType, _ written: AvroType) {
        guard scaleChanges.count < Self.reasonCountMax,
            budget.spend(steps: type.stepCount(among: reader) + written.stepCount(among: writer)),
            case .decimal(let precision, let scale, _)? = AvroLogicalType(of: type, among: reader),
            case .decimal(_, let writtenScale, _)? = AvroLogicalType(of: written, among: writer), scale != writtenScale,
            budget.spend(text: fieldNames.reduce(0) { $0 + $1.utf8.count })
        else { return }
        scaleChanges.append(
            ScaleChange(
                field: fieldNames.joined(separator: "."), readerPrecision: precision, readerScale: scale,
                writerScale: writtenScale))
    }

    private func reason(_ kind: String, _ path: String, _ message: String) -> Incompatibility {
        budget.spend(text: path.utf8.count + message.utf8.count)
        return Incompatibility(kind: kind, path: path, message: message)
    }

    private func tooEntangled(at path: String) -> Incompatibility {
        reason("TYPE_MISMATCH", path, "The types are too complex to be compared.")
    }

    private func mismatch(_ type: AvroType, _ written: AvroType, at path: String) -> Incompatibility {
        mismatch(type.form.name(among: reader), written.form.name(among: writer), at: path)
    }

    private func mismatch(_ type: String, _ written: String, at path: String) -> Incompatibility {
        reason("TYPE_MISMATCH", path, "The type is '\(type)', in the data '\(written)'.")
    }
}

extension AvroDefinition {
    /// Whether the writer's type `name` matches this one. Names match without their namespace, aliases only with it.
    fileprivate func isCalled(_ name: AvroName) -> Bool { self.name.simple == name.simple || aliases.contains(name) }
}
