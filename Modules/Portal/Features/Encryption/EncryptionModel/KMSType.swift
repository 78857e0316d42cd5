// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
package import SchemaRegistry
package import Tenancy

/// The key management services for which Confluent's clients have drivers, by the drivers' names.
package enum KMSType: String, Choice, Codable {
    case vault = "hcvault"
    case aws = "aws-kms"
    case azure = "azure-kms"
    case google = "gcp-kms"

    package var title: String {
        switch self {
        case .vault: "HashiCorp Vault"
        case .aws: "AWS KMS"
        case .azure: "Azure Key Vault"
        case .google: "Google Cloud KMS"
        }
    }

    package var exampleKeyID: String {
        switch self {
        case .vault: "https://vault.example.com:8200/transit/keys/cards"
        case .aws: "arn:aws:kms:eu-west-1:111122223333:key/ID"
        case .azure: "https://NAME.vault.azure.net/keys/cards/VERSION"
        case .google: "projects/PROJECT/locations/eu/keyRings/RING/cryptoKeys/cards"
        }
    }

    /// Whether the driver could read the id. Every reader of a topic sees it, so an address must have no login.
    package func takes(_ id: String) -> Bool {
        guard !id.contains(where: \.isWhitespace) else { return false }
        let isKeyAddress = id.contains("/keys/") && !id.contains("@") && !id.contains("?")
        return switch self {
        case .vault: (id.hasPrefix("https://") || id.hasPrefix("http://")) && isKeyAddress && !id.contains("/v1/")
        case .aws: id.hasPrefix("arn:")
        case .azure:
            id.hasPrefix("https://") && isKeyAddress
                && !KeyEncryptionKey("", kmsType: rawValue, kmsKeyID: id).lacksVersion
        case .google: id.hasPrefix("projects/") && id.contains("/cryptoKeys/")
        }
    }
}

extension NewTeamKey {
    /// The registry never changes where a KEK points, so this refuses what no driver could use.
    package func kek(of tenant: String) throws(TenancyRefusal) -> KeyEncryptionKey {
        let (prefix, spelled) = (tenant + KEKName.separator, name.replacing(".", with: KEKName.separator))
        let fullName = spelled.hasPrefix(prefix) ? spelled : prefix + spelled
        guard fullName != prefix else { throw .invalid(field: "name", "is empty", validValue: "") }
        guard KEKName(fullName).portable == fullName else {
            let rule = "has to have only letters, digits, hyphens and underscores, and at most 249 with its prefix"
            throw .invalid(field: "name", rule, validValue: "cards")
        }
        guard kmsType.takes(kmsKeyId) else {
            throw .invalid(field: "kmsKeyId", "has to look like \(kmsType.exampleKeyID)", validValue: "")
        }
        return KeyEncryptionKey(fullName, kmsType: kmsType.rawValue, kmsKeyID: kmsKeyId)
    }
}
