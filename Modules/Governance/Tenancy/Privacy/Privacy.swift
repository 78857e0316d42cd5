// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// Privacy requests: what people decide about them, and the steps that jobs record.
///
/// Any number of portals work on a request without a lock. A step is stored only if its rows are still as the portal
/// has read them, so of two portals that take the same step one does so in vain.
public struct Privacy<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Privacy {
    /// Each keeps up to 10,000 hashes, and its scans share one thread with all others.
    public static var openCountMax: Int { 200 }

    public func request(_ id: String, for account: Account) throws -> PrivacyRequest {
        try account.checkHandlesPrivacy()
        guard let request = try find(PrivacyRequest.self, id) else {
            throw TenancyRefusal.notFound("privacy request", name: id)
        }
        return request
    }

    public func requests(_ state: PrivacyRequest.State) throws -> [PrivacyRequest] {
        try all(PrivacyRequest.self, where: "state", is: state.rawValue)
    }

    public func places(
        of request: PrivacyRequest, in environment: String, _ phase: PrivacyPlace.Phase, atMost count: Int
    ) throws -> [PrivacyPlace] {
        try all(
            PrivacyPlace.self, matching: ["request": request.id, "environment": environment, "phase": phase.rawValue],
            atMost: count)
    }

    /// Whether every environment is planned, and has no place in one of these phases.
    public func isPast(_ phases: [PrivacyPlace.Phase], _ request: PrivacyRequest) throws -> Bool {
        try request.isPlanned
            && request.environments.allSatisfy { environment in
                try phases.allSatisfy { try places(of: request, in: environment, $0, atMost: 1).isEmpty }
            }
    }

    /// Nil unless jobs still work on this attempt of the request.
    fileprivate func running(_ id: String, attempt: Int) throws -> PrivacyRequest? {
        try find(PrivacyRequest.self, id).flatMap {
            $0.state == .running && $0.closedBy == nil && $0.attempt == attempt ? $0 : nil
        }
    }
}

// MARK: What people decide

extension Privacy<Draft> {
    /// A shorter subject, such as the number 7, is part of many a harmless reference.
    private static var revealingByteCountMin: Int { 4 }

    /// Refuses a request that `open` would refuse, and returns it as it would be stored.
    public func checked(_ wish: PrivacyRequest, subjects: [String], by account: Account) throws -> PrivacyRequest {
        try account.checkHandlesPrivacy()
        var request = wish
        request.reference = try draft.text(wish.reference, "reference", countMax: 200, example: "", isOptional: true)
        let reference = Array(request.reference.utf8)
        guard !subjects.contains(where: { $0.utf8.count >= Self.revealingByteCountMin && reference.contains($0.utf8) })
        else {
            throw TenancyRefusal.invalid(
                field: "reference", "contains one of the subjects, and is kept permanently", validValue: "")
        }
        guard request.dueAt > now, request.dueAt <= now.advanced(byMilliseconds: 366 * 86_400_000) else {
            throw TenancyRefusal.invalid(field: "due", "has to lie within the next year", validValue: "")
        }
        guard try requests(.running).count + requests(.incomplete).count < Self.openCountMax else {
            throw TenancyRefusal.conflict(
                .limitReached, "\(Self.openCountMax) privacy requests are open: close some first")
        }
        return request
    }

    /// - Parameter key: Random, for the subjects' hashes.
    /// - Returns: The earlier request if there is one of this id.
    public mutating func open(
        _ wish: PrivacyRequest, subjects: [String], key: UInt128, by account: Account
    ) throws -> PrivacyRequest {
        try account.checkHandlesPrivacy()
        if let known = try find(PrivacyRequest.self, wish.id) { return known }
        let request = try checked(wish, subjects: subjects, by: account)
        put(request)
        put(PrivacySubjects(subjects, of: request.id, under: key))
        return request
    }

    /// Begins an incomplete request anew, with the same people and deadline.
    public mutating func `repeat`(_ id: String, in environments: [String], by account: Account) throws -> PrivacyRequest
    {
        let request = try request(id, for: account)
        guard request.state == .incomplete else {
            throw TenancyRefusal.conflict(
                .wrongState, "only an incomplete request can be repeated, and this is \(request.state)")
        }
        return beginAttempt(of: request, in: environments)
    }

    private mutating func beginAttempt(of earlier: PrivacyRequest, in environments: [String]) -> PrivacyRequest {
        var request = earlier
        (request.state, request.attempt, request.outcome) = (.running, request.attempt + 1, nil)
        request.isEverywhere = true
        (request.environments, request.skippedCounts, request.changedAt) = (environments, [:], now)
        put(request)
        return request
    }

    /// Gives a request up. One that runs ends with what it has by then, and the orders that it has placed go on.
    public mutating func close(_ id: String, by account: Account) throws -> PrivacyRequest {
        let request = try request(id, for: account)
        guard request.isOpen else {
            throw TenancyRefusal.conflict(.alreadyDone, "the request is \(request.state) already")
        }
        return try close(request, by: account.email)
    }

    @discardableResult
    mutating func close(_ open: PrivacyRequest, by person: String) throws -> PrivacyRequest {
        var request = open
        (request.closedBy, request.changedAt) = (open.closedBy ?? person, now)
        if request.state == .incomplete { try settle(&request, as: .closed) }
        put(request)
        return request
    }

    private mutating func settle(_ request: inout PrivacyRequest, as state: PrivacyRequest.State) throws {
        (request.state, request.forgetsAt) = (state, request.exportEndsAt ?? now)
        // Only a download still needs the hashes.
        if request.action != .export, let subjects = try find(PrivacySubjects.self, request.id) {
            delete(subjects)
            request.forgetsAt = nil
        }
        try draft.notices.end(request.deadlineKey)
    }
}

// MARK: What jobs record

extension Privacy<Draft> {
    /// Adds places to a request whose environment is not yet planned. What earlier attempts have erased is kept.
    public mutating func add(_ places: some Sequence<PrivacyPlace>) throws {
        for var place in places {
            guard let request = try running(place.request, attempt: place.attempt),
                request.skippedCounts[place.environment] == nil
            else { return }
            let earlier = try find(PrivacyPlace.self, place.id)
            guard earlier?.attempt != place.attempt else { continue }
            place.erased = earlier?.erased ?? SubjectSet()
            place.erasedCount = earlier?.erasedCount
            put(place.marked)
        }
    }

    /// Records that all places of an environment are added.
    public mutating func endPlanning(of seen: PrivacyRequest, in environment: String) throws {
        guard var request = try running(seen.id, attempt: seen.attempt), request.skippedCounts[environment] == nil
        else { return }
        (request.skippedCounts[environment], request.changedAt) = (0, now)
        put(request)
    }

    /// Stores a step, unless the place has changed since it was read.
    @discardableResult
    public mutating func advance(_ old: PrivacyPlace, to new: PrivacyPlace, finds: [PrivacyFinds] = []) throws -> Bool {
        guard try running(old.request, attempt: old.attempt) != nil, try find(PrivacyPlace.self, old.id) == old else {
            return false
        }
        if new.marked != old { put(new.marked) }
        for row in finds { put(row) }
        return true
    }

    /// Begins a running request anew, because its scans have found copies that its orders did not know.
    public mutating func restart(_ seen: PrivacyRequest) throws {
        guard let request = try running(seen.id, attempt: seen.attempt) else { return }
        _ = beginAttempt(of: request, in: request.environments)
    }

    /// Takes over what the order of a place has erased, there and in its copies. All of these are then scanned anew.
    ///
    /// - Parameter environment: Names the cluster of a mirror.
    public mutating func take(
        _ certificate: ErasureCertificate, hash: String, for old: PrivacyPlace, environment: (String) -> String
    ) throws {
        var new = old
        (new.orderHash, new.orderVerdict, new.isReached) = (hash, certificate.verdict, true)
        new.awaitScan()
        guard let request = try running(old.request, attempt: old.attempt), try advance(old, to: new) else { return }
        for reach in certificate.reached ?? [] {
            // The name of a table does not say which environment has it.
            let ofTable = try request.environments.first {
                try !reach.cluster.isEmpty
                    && find(PrivacyPlace.self, PrivacyPlace.id(old.request, $0, reach.topic))?.tableOf != nil
            }
            let name = ofTable ?? (reach.cluster.isEmpty ? old.environment : environment(reach.cluster))
            let known = try find(PrivacyPlace.self, PrivacyPlace.id(old.request, name, reach.topic))
            guard known != nil || !reach.found.isEmpty || !reach.cluster.isEmpty else { continue }
            var place = known ?? PrivacyPlace(reach.topic, id: nil, in: name, .copy, of: request)
            if place.isOutside {
                (place.attempt, place.obstacle) = (request.attempt, nil)
                place.end(at: now)
            } else if place.attempt == request.attempt, place.phase != .ordering, place.obstacle == nil {
                place.awaitScan()
            }
            place.add(reach)
            place.isReached = true
            put(place.marked)
        }
    }

    /// Stores a part of the report, unless the request has changed since the report was made.
    public mutating func add(_ part: PrivacyReportPart, to seen: PrivacyRequest) throws {
        if try find(PrivacyRequest.self, seen.id) == seen { put(part) }
    }

    /// Ends an attempt whose report is stored, and tells the privacy officers.
    ///
    /// - Returns: False if the request has changed since the report was made.
    public mutating func finish(
        _ seen: PrivacyRequest, _ outcome: PrivacyRequest.Outcome, _ verdict: PrivacyVerdict
    ) throws -> Bool {
        guard var request = try find(PrivacyRequest.self, seen.id), request == seen, request.state == .running else {
            return false
        }
        request.outcome = outcome
        if outcome.isPassed || request.closedBy != nil {
            try settle(&request, as: outcome.isPassed ? .done : .closed)
        } else {
            request.state = .incomplete
        }
        put(request)
        put(verdict)
        try tellOutcome(of: request)
        return true
    }

    /// Deletes some of what could lead to a settled request's people, and the rest at further calls.
    public mutating func forget(_ id: String, atMost count: Int) throws {
        guard var request = try find(PrivacyRequest.self, id), let time = request.forgetsAt, time <= now else { return }
        if let subjects = try find(PrivacySubjects.self, id) { delete(subjects) }
        let finds = try all(PrivacyFinds.self, matching: ["request": id], atMost: count)
        for row in finds { delete(row) }
        guard finds.count < count else { return }
        request.forgetsAt = nil
        put(request)
    }
}
