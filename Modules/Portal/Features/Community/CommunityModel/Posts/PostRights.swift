// SPDX-License-Identifier: Apache-2.0

public import Tenancy

/// What an account may do with a post that it sees.
public struct PostRights: Sendable {
    /// Nil if the account may edit the post.
    public let editRefusal: TenancyRefusal?
    /// Nil if the account may delete the post.
    public let deletionRefusal: TenancyRefusal?
}

extension Community {
    /// A post is its author's. An announcement about a team's resource is the team's too: its author needs the role
    /// that writing it takes, and the team's administrators can delete it.
    public func rights(of account: Account, to post: Post) throws -> PostRights {
        var refusal: TenancyRefusal? = post.isWritten(by: account) ? nil : .forbidden(needs: "the author of the post")
        var isAdmin = account.isPlatformAdmin
        if post.type == .announcement, let reference = post.about, let about = try referent(of: reference, for: account)
        {
            if refusal == nil { refusal = try announcementRefusal(for: account, about: about) }
            isAdmin = try rows.role(of: account, in: about.tenant ?? "") == .admin
        }
        return PostRights(editRefusal: refusal, deletionRefusal: isAdmin ? nil : refusal)
    }

    /// Readers take an announcement for the word of the owner. Nil if the account may speak for the owner.
    func announcementRefusal(for account: Account, about: Referent) throws -> TenancyRefusal? {
        let role = try rows.role(of: account, in: about.tenant ?? "") ?? .viewer
        guard about.reference.kind != .pattern, role < .developer else { return nil }
        return .forbidden(needs: "the role 'developer' in the tenant that owns \(about.title)")
    }
}
