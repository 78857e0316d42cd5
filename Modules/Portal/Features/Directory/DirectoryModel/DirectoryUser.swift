// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy
package import Text

/// A person in the company's directory, as SCIM has reported them.
///
/// - SeeAlso: docs/contributing/formats/directory.md
package struct DirectoryUser: Row {
    package static let kind = "directory-user"

    package let id: String
    package var profile: UserProfile
    /// The id of the person's account. It stays when the address changes, because roles and grants name it.
    package var account = ""
    /// Whether the directory has disabled the account, and may therefore enable it again.
    var hasShutOut = false
    /// The `DirectoryState.epoch` in which the provider last said that the person is active.
    var epoch = 0
    let createdAt: Timestamp
    var modifiedAt: Timestamp

    // Copies of the profile's attributes, for the indexes. All but `externalID` are in lower case.
    var address = ""
    var nameKey = ""
    var displayKey, externalID: String?

    package func resource(at base: String) -> JSONValue {
        ResourceType.user.resource(id: id, profile.attributes, created: createdAt, modified: modifiedAt, at: base)
    }
}

/// Says that the directory has deleted the user of a disabled account. The next user with that address may be another
/// person, and gets a new account.
package struct DirectoryLeaver: Row {
    package static let kind = "directory-leaver"

    /// The id of the account.
    package let id: String
}
