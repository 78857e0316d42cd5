// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Text

/// A DEK: the key with which producers encrypt the fields of one subject, as its KEK has wrapped it.
public struct DataEncryptionKey: Hashable, Sendable {
    public enum Algorithm: String, CaseIterable, Sendable {
        case aes128GCM = "AES128_GCM"
        case aes256GCM = "AES256_GCM"
        case aes256SIV = "AES256_SIV"
    }

    /// What the versions of one DEK have in common.
    public struct Series: Hashable, Comparable, Sendable {
        public var kek: String
        public var subject: SubjectName
        public var algorithm: Algorithm

        public init(kek: String, subject: SubjectName, algorithm: Algorithm = .aes256GCM) {
            self.kek = kek
            self.subject = subject
            self.algorithm = algorithm
        }

        public static func < (left: Self, right: Self) -> Bool {
            (left.kek, left.subject, left.algorithm.rawValue) < (right.kek, right.subject, right.algorithm.rawValue)
        }
    }

    public struct ID: Hashable, Comparable, Sendable, CustomStringConvertible {
        public var series: Series
        public var version: Int32

        public init(_ series: Series, version: Int32) {
            self.series = series
            self.version = version
        }

        public init(_ json: JSONValue) throws(ParseError) {
            let fields = try JSONFields(json)
            series = Series(
                kek: try fields.required("kekName"), subject: SubjectName(try fields.text("subject") ?? ""),
                algorithm: try fields.choice("algorithm") ?? .aes256GCM)
            version = try fields.integer("version") ?? 1
        }

        public var json: JSONValue {
            [
                "kekName": .string(series.kek), "subject": .string(series.subject.rawValue),
                "version": JSONValue(version), "algorithm": .string(series.algorithm.rawValue),
            ]
        }

        public var description: String { "\(series.kek)/\(series.subject)/\(series.algorithm.rawValue)/\(version)" }

        public static func < (left: Self, right: Self) -> Bool {
            (left.series, left.version) < (right.series, right.version)
        }
    }

    public static let latestVersion: Int32 = -1
    /// Twice what the largest RSA key of a KMS makes of a DEK.
    private static let materialByteCountMax = 2_048
    private static let subjectByteCountMax = 1_024
    /// The first material and the four latest ones.
    static let formerMaterialCountMax = 5

    public var id: ID
    /// In Base64.
    public internal(set) var encryptedKeyMaterial: String
    /// What rewraps have replaced, the oldest first.
    public internal(set) var formerMaterials: [String]
    /// Of the last rewrap. Of two copies of a key, the material of the later rewrap counts.
    var rewrapTime: Timestamp?
    /// Producers rotate the key by it, so links and restores keep it.
    public var creationTime: Timestamp
    /// Of the last soft delete or undelete. Of two copies of a key, the one that has changed later counts.
    public var changeTime: Timestamp
    public var isDeleted: Bool
    /// The `KeyStorage.registry` in which a producer has created the key; nil if that was not Myelin's.
    public var creator: String?
    /// Whether the cluster's snapshot may still lack the key, so that no producer gets it. No copy inherits this.
    public var isUnsaved: Bool

    /// Never reads `keyMaterial`, the clear key that Confluent's registry adds for a shared KEK.
    public init(_ json: JSONValue) throws(ParseError) {
        let fields = try JSONFields(json)
        id = try ID(json)
        encryptedKeyMaterial = try fields.required("encryptedKeyMaterial")
        formerMaterials = try fields.list("formerKeyMaterials", JSONFields.text)
        rewrapTime = try fields.integer("rewrapTs").map { Timestamp($0) }
        creationTime = Timestamp(try fields.integer("ts") ?? 0)
        changeTime = Timestamp(try fields.integer("changeTs") ?? creationTime.rawValue)
        isDeleted = try fields.boolean("deleted") ?? false
        creator = try fields.text("creator")
        isUnsaved = try fields.boolean("unsaved") ?? false
    }

    /// As Confluent's API has it, and with what rewraps have left.
    public var json: JSONValue {
        id.json.adding(
            JSONValue(omittingEmpty: [
                "encryptedKeyMaterial": .string(encryptedKeyMaterial), "ts": JSONValue(creationTime.rawValue),
                "deleted": .boolean(isDeleted), "formerKeyMaterials": .array(formerMaterials.map(JSONValue.string)),
                "rewrapTs": rewrapTime.map { JSONValue($0.rawValue) },
            ]))
    }

    /// With all that a copy needs.
    public var storedJSON: JSONValue {
        json.adding(
            JSONValue(omittingEmpty: [
                "changeTs": JSONValue(changeTime.rawValue), "creator": creator.map(JSONValue.string),
            ]))
    }

    public var subject: SubjectName { id.series.subject }

    /// The present one comes last.
    var materials: [String] { formerMaterials + [encryptedKeyMaterial] }

    /// With an allowance for its place in the image.
    var byteCount: Int {
        materials.reduce(id.series.kek.utf8.count + subject.byteCount + 128) { $0 + $1.utf8.count }
            + (creator?.utf8.count ?? 0)
    }

    func check() throws(RegistryRefusal) {
        guard !subject.isContext, subject.byteCount <= Self.subjectByteCountMax,
            !subject.rawValue.utf8.contains(where: { $0 < 0x20 })
        else { throw .invalidSubject(subject) }
        guard creator?.utf8.count ?? 0 <= 256 else { throw .invalidKey("creator has at most 256 bytes.") }
        guard id.version > 0 else { throw .invalidVersion("\(id.version)") }
        guard formerMaterials.count <= Self.formerMaterialCountMax else {
            throw .invalidKey("formerKeyMaterials has at most \(Self.formerMaterialCountMax) entries.")
        }
        guard materials.allSatisfy({ $0.utf8.count <= Self.materialByteCountMax && Base64.decode($0) != nil }) else {
            throw .invalidKey("encryptedKeyMaterial must be Base64 of at most \(Self.materialByteCountMax) characters.")
        }
    }
}
