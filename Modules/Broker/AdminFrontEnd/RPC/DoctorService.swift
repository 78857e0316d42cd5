// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import Erasing
internal import Linking
internal import Metadata
internal import Primitives
internal import Restoring
internal import Shard
internal import Synchronization
internal import WireProtocol

/// Gathers the facts for the doctor's checks, here and on the other brokers.
struct DoctorService: RPCSubject {
    let node: NodeHandle
    let observer: NodeObserver
    let links: LinkHost

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.health, .cluster(.describe)) { request, _ in await health(request) }
        methods.on(Admin.doctor, .cluster(.describe)) { request, _ in try await doctor(request) }
    }

    func doctor(_ request: Admin.DoctorRequest) async throws -> Admin.DoctorResponse {
        let checks = try checks(named: request.checks, mayWrite: request.mayWrite)
        let diagnosis = await diagnosis(
            by: checks, countsByBroker: checks.contains(.fencedBrokers), localOnly: request.localOnly,
            withinMilliseconds: Self.examinationMilliseconds
        )
        let findings = diagnosis.findings + (request.localOnly ? [] : diagnosis.gaps)
        return .with {
            // Sort by severity, worst first, and then by the order of the checks.
            $0.findings = findings.enumerated().sorted {
                ($1.element.severity.rawValue, $0.offset) < ($0.element.severity.rawValue, $1.offset)
            }.map(\.element)
            $0.checksRun = checks.map(\.rawValue)
            $0.acknowledgements = diagnosis.doctor.facts.view.acknowledgements
            if !request.localOnly { $0.verdict = diagnosis.verdict(findings) }
        }
    }

    /// How long another broker may take to run its checks. The command line tool waits longer.
    private static let examinationMilliseconds: Int64 = 8_000

    private func diagnosis(
        by checks: [DoctorCheck], countsByBroker: Bool, localOnly: Bool, withinMilliseconds milliseconds: Int64
    ) async -> Diagnosis {
        let own = checks.filter(\.asksEveryBroker)
        async let others =
            localOnly ? [:] : examinations(by: own, in: await node.image(), withinMilliseconds: milliseconds)
        async let tier = checks.contains(where: \.isOfTier) ? tierFacts() : nil
        async let storeError = checks.contains(where: \.isOfTier) ? unusedStoreError() : nil
        async let links =
            checks.contains(where: \.isOfLinks) && !localOnly ? LinkStatusService(self.links).everyLink() : []
        async let otherLives = checks.contains(.snapshots) ? RestoreAdapter(node: node).otherLives() : nil
        async let readBacks = checks.contains(.readBack) ? self.readBacks() : []
        var facts = await doctorFacts(deep: checks.contains(where: \.readsRecords), localOnly: localOnly)
        if checks.contains(.blockedGroups) { facts.obstacles = await GroupService(node: node).obstaclesHere() }
        (facts.tier, facts.links, facts.readBacks) = await (tier, links, readBacks)
        (facts.snapshots, facts.snapshotConcern) = (observer.snapshotKeeper.status, observer.snapshotKeeper.concern)
        facts.unusedStoreError = await storeError
        facts.otherLives = await otherLives
        if case .overdue(let doubts) = observer.eraser.backupStatus { facts.erasureDoubts = doubts }
        facts.tables = node.portals.withLock { $0.tables(at: .now) }
        let portals = PortalBoard.merge(node.portals.withLock { $0.reports(at: .now) })
        facts.hasPortal =
            node.identity.isStandalone || facts.tables != nil
            || portals.contains { !$0.isLakeWorker && $0.error == nil }
        let doctor = Doctor(facts: facts, countsByBroker: countsByBroker, isLocalOnly: localOnly)
        let wanted = localOnly ? own : checks
        return Diagnosis(doctor: doctor, checks: wanted, others: await others)
    }

    private func examinations(
        by checks: [DoctorCheck], in image: MetadataImage, withinMilliseconds milliseconds: Int64
    ) async -> [NodeID: Result<Admin.DoctorResponse, RPCError>] {
        guard !checks.isEmpty else { return [:] }
        let (names, mayWrite) = (checks.map(\.rawValue), checks.contains(.readBack))
        return await node.peers.askEach(
            image.peers(of: node.identity.id), in: image, Admin.doctor, withinMilliseconds: milliseconds
        ) { _ in .with { ($0.checks, $0.localOnly, $0.mayWrite) = (names, true, mayWrite) } }
    }

    private func checks(named names: [String], mayWrite: Bool) throws(RPCError) -> [DoctorCheck] {
        for name in names where DoctorCheck(rawValue: name) == nil {
            let known =
                DoctorCheck.allCases.map(\.rawValue)
                + Admin.NodeReport.checkNames.filter { DoctorCheck(rawValue: $0) == nil }
            let nearest = Spelling.nearest(to: name, among: known)
            throw RPCError(
                .invalidRequest, "there is no check '\(name)'",
                remedy: nearest.map { "Did you mean '\($0)'?" } ?? "There are \(known.joined(separator: ", ")).")
        }
        guard !names.isEmpty else { return DoctorCheck.all(mayWrite: mayWrite) }
        return DoctorCheck.allCases.filter { names.contains($0.rawValue) }
    }

    func health(_ request: Admin.HealthRequest) async -> Admin.HealthResponse {
        let decisive = DoctorCheck.allCases.filter { $0.decidesHealth && !($0.isOfCluster && request.localOnly) }
        let diagnosis = await diagnosis(
            by: decisive, countsByBroker: false, localOnly: request.localOnly,
            withinMilliseconds: PeerBrokers.promptMilliseconds)
        let findings = diagnosis.findings
        let checks = decisive.map { check in
            diagnosis.doctor.obstacle(to: check).map { .unknown(check, diagnosis.doctor.memoryAge, because: $0) }
                ?? Admin.HealthCheck(check, findings.filter { $0.check == check.rawValue })
        }
        return .with {
            $0.checks = checks
            $0.status = checks.map(\.status).max { $0.rawValue < $1.rawValue } ?? .healthy
        }
    }
}

extension Admin.HealthCheck {
    fileprivate static func unknown(_ check: DoctorCheck, _ age: String, because reason: String) -> Self {
        .with {
            $0.name = check.rawValue
            $0.summary = "Not known\(age): \(reason)."
        }
    }

    /// Summarizes a check by its worst finding.
    fileprivate init(_ check: DoctorCheck, _ findings: [Admin.Finding]) {
        self.init()
        name = check.rawValue
        guard let worst = findings.max(by: { $0.severity.rawValue < $1.severity.rawValue }) else {
            status = .healthy
            summary = check.healthySentence
            return
        }
        status = worst.severity.rawValue >= Admin.Severity.error.rawValue ? .unhealthy : .degraded
        summary = findings.count > 1 ? "\(worst.summary) (\(findings.count - 1) more.)" : worst.summary
        remedy = worst.remedy
    }
}

extension DoctorCheck {
    fileprivate static func all(mayWrite: Bool) -> [Self] { allCases.filter { mayWrite || $0 != .readBack } }

    fileprivate var healthySentence: String {
        switch self {
        case .logDirectory: "The data folder takes writes."
        case .metadataLog: "The metadata log takes changes."
        case .offlinePartitions: "Every partition has a leader."
        case .underReplicatedPartitions: "Every partition has all of its replicas in sync."
        case .unopenedPartitions: "Every log is open."
        case .damagedPartitions: "No damage is known."
        case .failedReads: "No read keeps failing."
        case .readBack: "Records that are written can be read back."
        case .scrub: "All stored bytes are checked in time."
        case .uncleanablePartitions: "Compaction is not held up."
        case .groupCoordinators: "Every group coordinator is loaded."
        case .transactionCoordinators: "Every transaction coordinator is loaded."
        case .openTransactions: "No transaction is open past its time-out."
        case .diskSpace: "There is room on the disk."
        case .syncLatency: "Syncs to disk are fast."
        case .openFiles: "The limit of open files leaves room for new clients."
        case .producerStates: "There is room for new idempotent producers."
        case .diskMechanism: "The disk runs as it should."
        case .strayFolders: "Every folder belongs to a partition."
        case .groupLag: "No group is about to lose records that it has not read."
        case .strandedGroups: "No group is beyond the end of a log."
        case .deadLetterTopics: "Every dead-letter topic of a share group takes records."
        case .blockedGroups: "No running group lacks a right or its dead-letter topic, and no mask stops one."
        case .clock: "No record is from the future."
        case .settingsWithoutEffect: "Every configured setting has an effect."
        case .unknownVariables: "Every variable names a setting."
        case .accessControl: "ACLs, where there are any, apply to every client."
        case .loginSettings: "Tokens and certificates are read as intended."
        case .registryLogin: "The schema registry needs a login."
        case .caseTwins: "No two names differ only in letter case."
        case .quorum: "The controllers have a leader and keep up."
        case .fencedBrokers: "No broker is fenced."
        case .brokerFitness: "No broker is known to be unfit."
        case .unreachableBrokers: "Every broker answers."
        case .underMinInSync: "Every partition takes acks=all."
        case .singleCopies: "No replicated partition is down to one copy."
        case .unevenReplication: "The partitions of each topic have equally many replicas."
        case .losses: "No records were lost in an unclean election."
        case .clockSkew: "The clocks agree."
        case .leaderBalance: "Leadership is balanced."
        case .objectStore: "The object store answers."
        case .storeSetup: "The brokers share one object store, which keeps what they write."
        case .tierUploads: "Uploads keep up."
        case .snapshots: "Snapshots in the object store, once begun, are recent, and all brokers have their key."
        case .forgottenErasures: "No broker is held up by its check for erasures that a backup lacks."
        case .stoppedMirrors: "No mirror has stopped."
        case .standby: "No link lacks anything of its source."
        case .tables: "Every table is current, complete and served."
        }
    }
}
