// SPDX-License-Identifier: Apache-2.0

/// A confirmation that the next page shows after a form was submitted.
package struct PageNotice: Sendable {
    package static let saved = PageNotice("saved", "Saved.")
    package static let removed = PageNotice("removed", "Removed.")
    package static let asked = PageNotice("asked", "Request sent. The decision will appear under Requests.")
    package static let revoked = PageNotice("revoked", "Revoked. It takes effect within seconds.")
    package static let approved = PageNotice("approved", "Approved. It takes effect within seconds.")
    package static let rejected = PageNotice("rejected", "Rejected.")
    package static let deleted = PageNotice("deleted", "Deleted.")
    package static let restored = PageNotice("restored", "Restored. Other teams have to ask for access again.")

    /// A feature lists its own in `Subject.confirmations`.
    static let core = [
        saved, removed, asked, revoked, approved, rejected, deleted, restored,
    ]

    /// The value of the parameter `done` in the address of the next page.
    let name: String
    let text: String

    package init(_ name: String, _ text: String) {
        self.name = name
        self.text = text
    }
}
