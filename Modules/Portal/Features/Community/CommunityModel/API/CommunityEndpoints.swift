// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
internal import Tenancy

package enum CommunityEndpoints {
    package static let posts = Endpoint<NoContent, List<PostView>>(
        .get, "posts", "Posts, by their latest activity", .account,
        query: [.postKind, .postSelection, .aboutKind, .aboutName, .environment] + .paging)
    package static let createPost = Endpoint<NewPost, PostView>(
        .post(retry: .resumed), "posts", "Write a post", .account)
    package static let post = Endpoint<NoContent, PostView>(
        .get, "posts/{post}", "A post with its replies", .account)
    package static let editPost = Endpoint<PostChange, PostView>(
        .patch(retry: .resumed), "posts/{post}", "Edit my post", .account)
    package static let deletePost = Endpoint<NoContent, NoContent>(
        .delete, "posts/{post}", "Delete my post with its replies", .account)
    package static let reply = Endpoint<ReplyText, ReplyView>(
        .post(retry: .resumed), "posts/{post}/replies", "Reply to a post", .account)
    package static let editReply = Endpoint<ReplyText, ReplyView>(
        .patch(retry: .resumed), "posts/{post}/replies/{reply}", "Edit my reply", .account)
    package static let deleteReply = Endpoint<NoContent, NoContent>(
        .delete, "posts/{post}/replies/{reply}", "Delete my reply", .account)
    package static let accept = Endpoint<AcceptedAnswer, PostView>(
        .post(retry: .resumed), "posts/{post}/accept", "Accept a reply as the answer to my question", .account)
    package static let unaccept = Endpoint<NoContent, NoContent>(
        .delete, "posts/{post}/accept", "Leave my question without an answer", .account)
    package static let moderate = Endpoint<Moderation, PostView>(
        .post(retry: .resumed), "posts/{post}/moderate", "Pin or hide a post, or undo that", .platformAdmin)
    package static let follows = Endpoint<NoContent, List<ThingBody>>(
        .get, "me/follows", "What the caller follows", .account, query: .paging)
    package static let follow = Endpoint<NoContent, NoContent>(
        .put, "me/follows/{kind}/{name}", "Get notices of the posts about a thing", .account, query: [.environment])
    package static let unfollow = Endpoint<NoContent, NoContent>(
        .delete, "me/follows/{kind}/{name}", "Stop following a thing", .account, query: [.environment])
}

/// Which posts a list shows.
package enum PostSelection: String, Choice {
    /// All but the hidden ones.
    case latest
    /// Questions without an accepted answer.
    case unanswered
    /// Events that have yet to begin, the next one first.
    case upcoming
    case pinned
    /// Empty for all but platform administrators.
    case hidden
}

extension Parameter {
    package static let postKind = Parameter("kind", Post.Kind.self, meaning: "Only posts of this kind")
    package static let postSelection = Parameter("show", PostSelection.self, meaning: "Absent: the latest")
    package static let aboutKind = Parameter("about", Reference.Kind.self, meaning: "What `name` is the name of")
    package static let aboutName = Parameter(name: "name", meaning: "Only posts about this thing")
}
