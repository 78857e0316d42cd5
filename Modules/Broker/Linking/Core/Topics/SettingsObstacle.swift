// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Governance
internal import Primitives
internal import Settings

/// What the controller's refusal of a topic says about its settings.
package struct SettingsObstacle: Sendable {
    /// The settings that it is about, the likeliest first.
    private(set) var suspects: [String] = []
    let reason: String
    /// The most that the violated policies allow, by setting.
    private(set) var bounds: [String: Int64] = [:]

    package init(suspects: [String], reason: String, bounds: [String: Int64] = [:]) {
        (self.suspects, self.reason, self.bounds) = (suspects, reason, bounds)
    }

    init(_ refusal: AlterTopicRefusal) {
        switch refusal {
        case .configs(.setting(let error)): self.init(suspects: error.suspects, reason: "\(refusal)")
        case .configs(.policies(let violations)): self.init(violations)
        default: self.init(suspects: [], reason: "\(refusal)")
        }
    }

    init(_ refusal: LinkRefusal) {
        switch refusal {
        case .topic(_, .config(let error)): self.init(suspects: error.suspects, reason: "\(error)")
        case .topic(_, .policies(let violations)): self.init(violations)
        case .topic(_, let cause): self.init(suspects: [], reason: "\(cause)")
        default: self.init(suspects: [], reason: "\(refusal)")
        }
    }

    private init(_ violations: [PolicyViolation]) {
        reason = violations.sentence
        for rule in violations.map(\.rule) {
            guard case .setting(let name) = rule.subject else { continue }
            suspects.append(name)
            if case .range(_, let most?) = rule.constraint { bounds[name] = min(most, bounds[name] ?? most) }
        }
    }
}

extension SettingError {
    fileprivate var suspects: [String] {
        let tier = TopicBehaviour.tierName
        switch self {
        case .unknown(let name, _), .malformed(let name, _, _, _), .notAllowed(let name, _, _), .readOnly(let name),
            .notAList(let name), .missing(let name), .levelTooLow(let name, _, _), .outOfBounds(let name, _, _, _),
            .notBelow(let name, _, _, _), .losesInternalRecords(_, let name, _):
            return [name]
        case .tier(.localExceedsTotal(let name, _, _)), .tier(.localLimitWithoutCopy(let name)):
            return ["local.\(name)", tier, name, TopicSetting.tierCopyIsDisabled.name]
                + TopicBehaviour.retentionNames.flatMap { ["local.\($0)", $0] }
        case .tier(.relayOfInternalTopic), .tier(.relayWithoutSharedStore): return [RelaySwitch.name]
        case .tier: return [tier]
        case .residency(let problem):
            switch problem.place {
            case .store: return [tier, Residency.settingName, RelaySwitch.name]
            case .broker, .copy, .storeOfCopy, .behindCopy: return [Residency.settingName]
            }
        case .protection(.weakerThanOrigin(_, _, let lost)), .protection(.weakensMirror(_, let lost)):
            return lost.map(\.settingName)
        case .protection(.copyCannotObey):
            return [TopicSetting.deadLetterTopic.name, Residency.settingName, tier, CopyOrigin.settingName]
        case .protection(.edgeInUse), .protection(.tooManyOrigins): return [CopyOrigin.settingName]
        }
    }
}
