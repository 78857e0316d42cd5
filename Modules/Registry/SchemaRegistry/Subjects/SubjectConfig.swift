// SPDX-License-Identifier: Apache-2.0

public import Text

/// What a subject, a context or the whole registry demands of new schemas. Each nil is left to the next wider scope.
public struct SubjectConfig: Hashable, Sendable {
    /// Another subject that requests for this one are about.
    public var alias: String?
    public var normalizes: Bool?
    /// Whether a new schema has to respect its `ReservedFields`, and to keep those of the version before it.
    public var validatesFields: Bool?
    /// False: a new schema may break the rules that stored ones may break.
    public var validatesNewSchemas: Bool?
    /// False: the expressions of rules are stored without a look at their syntax.
    public var validatesRules: Bool?
    public var level: CompatibilityLevel?
    /// A property of the metadata: only versions with the same value of it have to be compatible.
    public var compatibilityGroup: String?
    public var defaultMetadata: SchemaMetadata?
    public var overrideMetadata: SchemaMetadata?
    public var defaultRuleSet: RuleSet?
    public var overrideRuleSet: RuleSet?

    /// What holds where nothing is set.
    public static let initial = SubjectConfig(level: .backward)

    public init(level: CompatibilityLevel? = nil) { self.level = level }

    public init(_ json: JSONValue) throws(ParseError) {
        let fields = try JSONFields(json)
        alias = try fields.text("alias")
        normalizes = try fields.boolean("normalize")
        validatesFields = try fields.boolean("validateFields")
        validatesNewSchemas = try fields.boolean("validateNewSchemas")
        validatesRules = try fields.boolean("validateRules")
        level = try fields.choice("compatibilityLevel")
        compatibilityGroup = try fields.text("compatibilityGroup")
        defaultMetadata = try fields.value("defaultMetadata", SchemaMetadata.init)
        overrideMetadata = try fields.value("overrideMetadata", SchemaMetadata.init)
        defaultRuleSet = try fields.value("defaultRuleSet", RuleSet.init)
        overrideRuleSet = try fields.value("overrideRuleSet", RuleSet.init)
    }

    public var json: JSONValue {
        JSONValue(omittingEmpty: [
            "alias": alias.map(JSONValue.string), "normalize": normalizes.map(JSONValue.boolean),
            "validateFields": validatesFields.map(JSONValue.boolean),
            "validateNewSchemas": validatesNewSchemas.map(JSONValue.boolean),
            "validateRules": validatesRules.map(JSONValue.boolean),
            "compatibilityLevel": level.map { .string($0.rawValue) },
            "compatibilityGroup": compatibilityGroup.map(JSONValue.string), "defaultMetadata": defaultMetadata?.json,
            "overrideMetadata": overrideMetadata?.json, "defaultRuleSet": defaultRuleSet?.json,
            "overrideRuleSet": overrideRuleSet?.json,
        ])
    }

    /// With the members of `changes` in the place of its own; a null clears one.
    public func updated(by changes: JSONValue) throws(ParseError) -> SubjectConfig {
        guard case .object(let own) = json, case .object(let changed) = changes else {
            throw ParseError("Expected an object.")
        }
        return try SubjectConfig(.object(changed + own.filter { changes[$0.name] == nil }))
    }

    /// With what `wider` says where this one is silent. An alias is not inherited.
    func inheriting(from wider: SubjectConfig) -> SubjectConfig {
        var merged = self
        func inherit<Value>(_ path: WritableKeyPath<SubjectConfig, Value?>) {
            merged[keyPath: path] = self[keyPath: path] ?? wider[keyPath: path]
        }
        inherit(\.normalizes)
        inherit(\.validatesFields)
        inherit(\.validatesNewSchemas)
        inherit(\.validatesRules)
        inherit(\.level)
        inherit(\.compatibilityGroup)
        inherit(\.defaultMetadata)
        inherit(\.overrideMetadata)
        inherit(\.defaultRuleSet)
        inherit(\.overrideRuleSet)
        return merged
    }
}

/// Which changes a subject, a context or the whole registry takes.
public enum SubjectMode: String, CaseIterable, Sendable {
    case readWrite = "READWRITE"
    case readOnly = "READONLY"
    /// Read-only whatever the modes of the subjects within say.
    case readOnlyOverride = "READONLY_OVERRIDE"
    /// Schemas come with their ids and versions, and are not checked for compatibility.
    case `import` = "IMPORT"

    public var isReadOnly: Bool { self == .readOnly || self == .readOnlyOverride }
}
