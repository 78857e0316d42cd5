// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Text

/// A KEK: the name under which clients find a key of a key management service (KMS). The key itself stays there.
public struct KeyEncryptionKey: Hashable, Sendable {
    /// The properties with which Confluent's drivers log in to a KMS. With one of them, the registry's files would be
    /// enough to read the records.
    public static let credentialNames: Set = [
        "approle.secret.id", "client.secret", "private.key", "secret", "secret.access.key", "ssl.keystore.password",
        "token.id",
    ]
    private static let byteCountMax = 4_096
    /// Has Confluent's clients put the version of an Azure key into each DEK that they wrap with it.
    private static let azureVersionProperty = "encrypt.azure.key.version.save"

    /// One spelling of a `KEKName`.
    public var name: String
    /// The client's driver, such as `aws-kms` or `hcvault`.
    public var kmsType: String
    public var kmsKeyID: String
    public var kmsProperties: [String: String] = [:]
    public var doc: String?
    public var changeTime = Timestamp(0)
    public var isDeleted = false

    public init(_ name: String, kmsType: String, kmsKeyID: String, doc: String? = nil) {
        self.name = name
        self.kmsType = kmsType
        self.kmsKeyID = kmsKeyID
        self.doc = doc
    }

    public init(_ json: JSONValue) throws(ParseError) {
        let fields = try JSONFields(json)
        self.init(
            try fields.required("name"), kmsType: try fields.required("kmsType"),
            kmsKeyID: try fields.required("kmsKeyId"), doc: try fields.text("doc"))
        kmsProperties = try fields.texts("kmsProps")
        changeTime = Timestamp(try fields.integer("ts") ?? 0)
        isDeleted = try fields.boolean("deleted") ?? false
    }

    public var json: JSONValue {
        JSONValue(omittingEmpty: [
            "name": .string(name), "kmsType": .string(kmsType), "kmsKeyId": .string(kmsKeyID),
            "kmsProps": JSONValue(sorting: kmsProperties, JSONValue.string), "doc": doc.map(JSONValue.string),
            "shared": false, "ts": JSONValue(changeTime.rawValue), "deleted": .boolean(isDeleted),
        ])
    }

    var byteCount: Int { json.text.utf8.count }

    /// Whether both name the same key of the same KMS.
    public func isSameKey(as other: KeyEncryptionKey) -> Bool { kmsType == other.kmsType && kmsKeyID == other.kmsKeyID }

    /// Whether a rotation in the KMS would make its DEKs unreadable. Azure unwraps with the version that the key's
    /// address names, and otherwise with the latest.
    public var lacksVersion: Bool {
        guard kmsType == "azure-kms", kmsProperties[Self.azureVersionProperty]?.lowercased() != "true" else {
            return false
        }
        // The parts are the scheme, the host, `keys`, the key's name and its version.
        return kmsKeyID.split(separator: "/").count < 5
    }

    func requireVersion() throws(RegistryRefusal) {
        guard lacksVersion else { return }
        throw .invalidKey(
            "a rotation of this Azure key would make its records unreadable. End kmsKeyId with the key's version, or "
                + "set \(Self.azureVersionProperty) to true in kmsProps.")
    }

    func requirePortableName() throws(RegistryRefusal) {
        let portable = KEKName(name).portable
        guard portable != name else { return }
        throw .invalidKey(
            "Confluent's Java client accepts a KEK's name only if it begins with a letter or '_', and has up to 249 "
                + "letters, digits, '_' and '-'." + (portable.map { " Name the KEK '\($0)'." } ?? ""))
    }

    /// What holds for every KEK, including those that are copied from another registry.
    func check() throws(RegistryRefusal) {
        guard TopicName.problem(of: name) == nil else {
            throw .invalidKey("the name of a KEK has up to 249 letters, digits, hyphens and underscores.")
        }
        if let credential = kmsProperties.keys.sorted().first(where: Self.credentialNames.contains) {
            throw .invalidKey("kmsProps has the credential '\(credential)'. Put it into the clients' settings.")
        }
        guard byteCount <= Self.byteCountMax else { throw .invalidKey("a KEK has at most \(Self.byteCountMax) bytes.") }
    }
}

extension JSONFields {
    func required(_ name: String) throws(ParseError) -> String {
        guard let text = try text(name), !text.isEmpty else { throw ParseError("'\(name)' is missing.") }
        return text
    }
}
