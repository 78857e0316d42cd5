// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Metadata
internal import Primitives
internal import Shard
internal import WireProtocol

/// What this broker and the others have found.
struct Diagnosis {
    let doctor: Doctor
    let checks: [DoctorCheck]
    let others: [NodeID: Result<Admin.DoctorResponse, RPCError>]

    /// The findings in the order of the checks. Within a check, this broker comes first, then the others by id.
    var findings: [Admin.Finding] {
        let unreachable = Set(checks.contains(.unreachableBrokers) ? doctor.facts.view.unreachable.map(\.nodeID) : [])
        let others = others.sorted { $0.key < $1.key }.flatMap { id, answer -> [Admin.Finding] in
            switch answer {
            case .success(let response): response.findings
            case .failure(let error): unreachable.contains(id) ? [] : [.unexamined(id, error)]
            }
        }
        return checks.flatMap { check in
            (doctor.isKnown(check) ? FindingCauses(doctor: doctor).findings(of: check) + ownGaps(in: check) : [])
                + others.filter { $0.check == check.rawValue }
        } + others.filter { finding in !checks.contains { $0.rawValue == finding.check } }
    }

    /// What keeps this broker from making a check, unless another check of this run reports it.
    private func ownGaps(in check: DoctorCheck) -> [Admin.Finding] {
        let causes = check.prerequisites.filter { !checks.contains($0) }.flatMap { doctor.findings(of: $0) }
        guard let cause = causes.first(where: \.hindersOtherChecks) else { return [] }
        return [
            .notChecked(
                [check.rawValue], of: doctor.broker, because: "'\(cause.check)' has not passed",
                remedy: "'myelin doctor \(cause.check)' tells why.")
        ]
    }

    /// What was asked for and not checked, unless one of the findings already gives the cause.
    var gaps: [Admin.Finding] {
        let ofBrokers = checks.filter { !$0.isOfCluster }.map(\.rawValue)
        var gaps = others.sorted { $0.key < $1.key }.compactMap { id, answer -> Admin.Finding? in
            guard case .success(let response) = answer else { return nil }
            let missing = ofBrokers.filter { !response.checksRun.contains($0) }
            return missing.isEmpty ? nil : .unknownToOlderVersion(missing, of: "broker \(id)")
        }
        if !ofBrokers.isEmpty, !checks.contains(.fencedBrokers) {
            for broker in doctor.facts.view.image.brokers()
            where broker.isFenced && broker.id != doctor.facts.view.node.id {
                gaps.append(
                    .notChecked(
                        ofBrokers, of: "broker \(broker.id)", because: "the broker is fenced", remedy: "Start it."))
            }
        }
        let stale = checks.filter { !doctor.isKnown($0) }.map(\.rawValue)
        let lacksController = doctor.facts.lacksController
        if let reason = doctor.facts.staleness, !stale.isEmpty, !(lacksController && checks.contains(.quorum)) {
            let remedy = lacksController ? "'myelin doctor quorum' tells why." : "Ask another broker, or read its log."
            gaps.append(.notChecked(stale, of: "cluster", because: reason, remedy: remedy))
        }
        return gaps
    }

    /// - Parameter findings: With the gaps.
    func verdict(_ findings: [Admin.Finding]) -> Admin.Verdict {
        let byCheck = Dictionary(grouping: findings, by: \.check)
        return Admin.Verdict(checks.map { result(of: $0, byCheck) })
    }

    private func result(of check: DoctorCheck, _ byCheck: [String: [Admin.Finding]]) -> Admin.Check {
        let findings = byCheck[check.rawValue] ?? []
        let flaws = findings.filter { $0.severity != .info && !$0.isUnknown }.map {
            Admin.Flaw(
                $0.subject.split(separator: " ", maxSplits: 1).joined(separator: ":"), $0.summary, remedy: $0.remedy)
        }
        if let reason = doctor.obstacle(to: check) { return Admin.Check(check.rawValue, unknownBecause: reason) }
        if let gap = findings.first(where: \.isUnknown) {
            return Admin.Check(
                check.rawValue, unknownBecause: "\(gap.subject): \(gap.summary)", remedy: gap.remedy, flaws: flaws)
        }
        if let cause = check.prerequisites.flatMap({ byCheck[$0.rawValue] ?? [] }).first(where: \.hindersOtherChecks) {
            return Admin.Check(check.rawValue, unknownBecause: "'\(cause.check)' has not passed", flaws: flaws)
        }
        guard check.isOfCluster else {
            let silent = doctor.facts.view.image.brokers().map(\.id).filter { id in
                id != doctor.facts.view.node.id && (try? others[id]?.get())?.checksRun.contains(check.rawValue) != true
            }
            guard silent.isEmpty else {
                let names = silent.map { "\($0)" }.joined(separator: ", ")
                return Admin.Check(
                    check.rawValue, unknownBecause: "it did not run on these brokers: \(names)", flaws: flaws)
            }
            if check.isOfTier, doctor.facts.view.image.brokers().allSatisfy({ $0.store == nil }), flaws.isEmpty {
                return Admin.Check(check.rawValue, compared: 0, of: 0, "object stores")
            }
            return Admin.Check(
                check.rawValue, compared: others.count + 1, of: others.count + 1, "brokers", flaws: flaws)
        }
        let (count, items) = scope(of: check)
        return Admin.Check(check.rawValue, compared: count, of: count, items, flaws: flaws)
    }

    /// What a check of the whole cluster looks at.
    private func scope(of check: DoctorCheck) -> (count: Int, items: String) {
        let (facts, image) = (doctor.facts, doctor.facts.view.image)
        return switch check {
        case .quorum: ((try? facts.quorum?.get())?.voters.count ?? 1, "controllers")
        case .fencedBrokers, .brokerFitness, .unreachableBrokers, .clockSkew, .storeSetup:
            (image.brokers().count, "brokers")
        case .stoppedMirrors, .standby: (facts.links.count, "links")
        case .tables: (doctor.tableCount, "tables")
        case .deadLetterTopics: (image.configuredGroups().count, "groups with settings")
        default: (image.topicsByName().count, "topics")
        }
    }
}

extension DoctorCheck {
    /// The checks that report why this one's facts could not be gathered.
    fileprivate var prerequisites: [DoctorCheck] {
        switch self {
        case .strandedGroups, .blockedGroups: [.groupCoordinators]
        case .groupLag: [.groupCoordinators, .strandedGroups]
        case .clockSkew: [.unreachableBrokers]
        case .storeSetup, .tierUploads: [.objectStore]
        default: []
        }
    }
}

extension Admin.Finding {
    fileprivate var hindersOtherChecks: Bool { isUnknown || severity.rawValue >= Admin.Severity.error.rawValue }

    /// The finding for a broker that did not answer, so that its silence is not mistaken for health.
    fileprivate static func unexamined(_ id: NodeID, _ error: RPCError) -> Self {
        .with {
            $0.check = DoctorCheck.unreachableBrokers.rawValue
            $0.severity = .error
            $0.subject = "broker \(id)"
            $0.summary = "Broker \(id) did not run its checks: \(error.message)."
            $0.remedy = "Look at its log, or run the doctor against that broker."
        }
    }
}
