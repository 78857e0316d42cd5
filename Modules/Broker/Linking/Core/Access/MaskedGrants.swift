// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Metadata
internal import Settings

/// What a link must know before it copies a masked grant, which on a mirror without masks would reveal everything.
enum MaskedGrants {
    /// The source's topics whose masks must be looked up, because `rules` have a masked grant for them.
    static func topics(of rules: [AccessControlEntry], among followed: [FollowedTopic]) -> [String] {
        let patterns = Set(rules.filter(\.isMaskedGrant).map(\.pattern))
        let wide = patterns.filter { !$0.isOneName }
        return followed.map(\.source.name).filter { name in
            patterns.contains(ResourcePattern(.topic, name)) || wide.contains { $0.covers(name) }
        }
    }

    /// The mirrors that mask every field that their source masks according to `settings`. That takes the source's
    /// schemas, since another one with the same id may have other names for the fields.
    static func masking(among followed: [FollowedTopic], by settings: SourceSettings, in round: LinkRound) -> Set<
        String
    > {
        let masking = followed.filter { topic in
            guard case .success(let values)? = settings[topic.source.name] else { return false }
            let theirs = Protection { values[$0]?.text }
            return theirs.maskedFields.isEmpty
                || round.link.parts.contains(.schemas)
                    && round.image.protection(of: topic.mirror.name).missingMasks(of: theirs).isEmpty
        }
        return Set(masking.map(\.mirror.name))
    }
}
