// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
internal import Primitives

package struct NewTeamKey: APIBody {
    /// It gets the prefix `TENANT__` if it lacks it, and two underscores for each dot.
    package var name: String
    package var kmsType: KMSType
    package var kmsKeyId: String

    package init(name: String, kmsType: KMSType, kmsKeyId: String) {
        (self.name, self.kmsType, self.kmsKeyId) = (name, kmsType, kmsKeyId)
    }

    package static let example = NewTeamKey(name: "cards", kmsType: .vault, kmsKeyId: KMSType.vault.exampleKeyID)
}

/// A key encryption key (KEK). The key itself stays in the KMS.
package struct TeamKey: APIBody {
    package var name, kmsType, kmsKeyId: String
    /// The subjects for which producers have made data keys with it.
    package var subjects: [String]

    package init(name: String, kmsType: String, kmsKeyId: String, subjects: [String]) {
        (self.name, self.kmsType, self.kmsKeyId, self.subjects) = (name, kmsType, kmsKeyId, subjects)
    }

    package static let example = TeamKey(
        name: "payments__cards", kmsType: "hcvault", kmsKeyId: KMSType.vault.exampleKeyID,
        subjects: ["payments.orders-value"])
}

/// How a topic's values are encrypted.
package struct EncryptionChoice: APIBody, Equatable {
    /// The dotted paths of all fields to encrypt. A field that is left out is no longer encrypted.
    package var fields: [String]
    /// The name of a KEK. This member and the following ones stay as they are if absent.
    package var key: String?
    /// Whether equal values get equal ciphertext.
    package var deterministic: Bool?
    /// After how many days producers make a new data key; 0 for never.
    package var rotationDays: Int?
    /// Until when the brokers still accept clear text, while the producers are restarted. A past time ends that period.
    package var rolloutUntil: Moment?

    package init(
        fields: [String], key: String? = nil, deterministic: Bool? = nil, rotationDays: Int? = nil,
        rolloutUntil: Moment? = nil
    ) {
        (self.fields, self.key, self.deterministic) = (fields, key, deterministic)
        (self.rotationDays, self.rolloutUntil) = (rotationDays, rolloutUntil)
    }

    package static let example = EncryptionChoice(
        fields: ["card"], key: "payments__cards", deterministic: false, rotationDays: 90,
        rolloutUntil: Moment(Timestamp(1_800_000_000_000)))
}

package struct TopicEncryption: APIBody {
    package struct Field: APIBody {
        package var name: String
        /// The other paths of the same field, which are encrypted with it.
        package var alsoAt: [String]
        package var isEncrypted: Bool
        /// Why it cannot be chosen.
        package var obstacle: String?

        package static let example = Field(
            name: "billing.street", alsoAt: ["shipping.street"], isEncrypted: false,
            obstacle: "it is defined by another subject")
    }

    /// The latest version of the schema.
    package var version: Int32
    /// What the portal's rule does. Rules that were written by hand show only in `fields`.
    package var choice: EncryptionChoice
    /// Those that hold strings or bytes.
    package var fields: [Field]

    package static let example = TopicEncryption(version: 2, choice: .example, fields: [.example])
}

package struct EncryptionOutcome: APIBody {
    /// The latest version of the schema: before the change for a check, and else after it.
    package var version: Int32
    /// Sentences that say what follows from the change. Empty if it changes nothing.
    package var consequences: [String]

    package init(version: Int32, consequences: [String]) { (self.version, self.consequences) = (version, consequences) }

    package static let example = EncryptionOutcome(version: 2, consequences: ["Existing records stay in clear text."])
}
