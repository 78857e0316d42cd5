// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import WireProtocol

/// Catches the patterns of a link that select or exclude less than their author meant.
///
/// MirrorMaker takes regular expressions. Here a dot is a dot, so its `.*secret.*` would match nothing.
package enum TopicPatterns {
    /// The pattern for what `text` means as a regular expression; nil if it does not look like one.
    package static func respelled(_ text: String) -> String? {
        let parts = text.split(separator: ".*", omittingEmptySubsequences: false)
        let surroundsWord = parts.count > 2 && parts.last == "" && parts.dropLast().last?.first?.isLetter == true
        let isExpression =
            text.hasPrefix(".*") || text.contains("..*") || surroundsWord
            || text.contains(where: #"\^$[]()|+?"#.contains)
        return isExpression ? loosened(text) : nil
    }

    /// - Throws: If one of them is a regular expression.
    static func check(_ texts: [String]) throws(RPCError) {
        for text in texts {
            guard let pattern = respelled(text) else { continue }
            let isPlain = pattern.split(separator: ",").allSatisfy {
                TopicName.problem(of: String($0).replacing("*", with: "a")) == nil
            }
            throw RPCError(
                .invalidRequest, "'\(text)' is neither a topic name nor a pattern: links take no regular expressions",
                remedy: "In a pattern, * stands for any text, and a dot for itself. "
                    + (isPlain ? "Write '\(pattern)'." : "List several patterns with commas between them."))
        }
    }

    /// Reports each pattern and exclusion that matches nothing. Those are notes, since their topics may be yet to come.
    ///
    /// - Parameter names: The source's topics.
    static func report(among names: some Collection<String>, in round: inout LinkRound) {
        let link = round.link
        func matches(_ pattern: String) -> (String) -> Bool {
            Link(name: link.name, source: [], topics: [pattern]).selects
        }
        for pattern in link.topics where pattern.contains("*") && !names.contains(where: matches(pattern)) {
            round.notes(
                "topic:\(pattern)", "the source shows the link no topic that matches '\(pattern)'",
                remedy: respelled(pattern).map { "Links take no regular expressions. Write '\($0)'." }
                    ?? "Check the pattern, and that the link's user may describe the topics.")
        }
        guard !link.excluded.isEmpty else { return }
        let (all, mirrored) = (Set(names), round.mirrors.map(\.tie.sourceTopic))
        for text in link.excluded {
            let isExpression = respelled(text) != nil
            guard isExpression || !all.contains(text) && !(text.contains("*") && all.contains(where: matches(text)))
            else { continue }
            let meant = loosened(text)
            let replacement = "'myelin link alter \(link.name) --remove-exclusions '\(text)' --exclude '\(meant)''"
            guard isExpression else {
                let missed = meant == text ? nil : all.filter(matches(meant)).min()
                round.notes(
                    "exclusion:\(text)", "the exclusion '\(text)' matches no topic that the source shows the link",
                    remedy: missed.map { "A dot stands for itself. To leave out '\($0)', run \(replacement)." } ?? "")
                continue
            }
            let copies = mirrored.filter(matches(meant))
            round.lacks(
                "exclusion:\(text)",
                "the exclusion '\(text)' is a regular expression, which links do not take; no new mirror starts for '\(meant)'"
                    + (copies.first.map { ", but '\($0)'\(copies.count > 1 ? " and others have" : " has") one" } ?? ""),
                remedy: "Run \(replacement), and delete the mirrors that you do not want.")
        }
    }

    private static func loosened(_ text: String) -> String {
        // No name has a space, so it can stand for an escaped dot meanwhile.
        text.replacing(#"\."#, with: " ").replacing(".*", with: "*").replacing(".+", with: "*")
            .replacing("|", with: ",").filter { !#"\^$"#.contains($0) }.replacing(" ", with: ".")
    }
}
