// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
public import Primitives

/// Bounds the requests and bytes that are in flight to a store, and gives each request a deadline.
///
/// Reads and writes have bounds of their own, so that consumers do not wait behind uploads.
public struct BoundedStore: ObjectStore {
    public struct Limits: Sendable {
        /// Enough for 1 GiB/s in ranges of 4 MiB at a delay of 100 ms.
        public var readCountMax = 32
        public var writeCountMax = 16
        /// Of the reads, and of the writes. A larger request runs alone.
        public var byteCountMax = 128 << 20
        /// Further requests fail at once.
        public var waitingCountMax = 16_384
        /// How long a request may wait for its turn, and then how long for its answer.
        public var milliseconds: Int64

        public init(milliseconds: Int64) { self.milliseconds = milliseconds }
    }

    /// A broker sends 12 requests for the owner record in a lease, and each may hang for several leases.
    private static let ownerCountMax = 64
    /// The longest deadline of a request for a relay object, which is of no use by then.
    public static let relayMillisecondsMax: Int64 = 10_000
    /// A broker downloads the relay objects of all other brokers.
    private static let relayCountMax = 64

    private let store: any ObjectStore
    private let reads, writes, owner, relayReads, relayWrites: Lane

    public init(_ store: any ObjectStore, limits: Limits) {
        self.store = store
        reads = Lane(countMax: limits.readCountMax, limits)
        writes = Lane(countMax: limits.writeCountMax, limits)
        owner = Lane(countMax: Self.ownerCountMax, limits)
        var relayLimits = limits
        relayLimits.milliseconds = min(limits.milliseconds, Self.relayMillisecondsMax)
        relayReads = Lane(countMax: Self.relayCountMax, relayLimits)
        relayWrites = Lane(countMax: Self.relayCountMax, relayLimits)
    }

    private func lane(for name: String, isWrite: Bool) -> Lane {
        if StoredObject.isOwnerRecord(name) { return owner }
        if name.hasPrefix(StoredObject.relayPrefix) { return isWrite ? relayWrites : relayReads }
        return isWrite ? writes : reads
    }

    public func put(_ name: String, _ object: ChecksummedBytes) async throws(ObjectStoreFault) {
        try await lane(for: name, isWrite: true).run("writing \(name)", byteCount: object.count) {
            () throws(ObjectStoreFault) in try await store.put(name, object)
        }
    }

    public func get(_ name: String, _ range: Range<Int>?) async throws(ObjectStoreFault) -> SharedBytes {
        try await lane(for: name, isWrite: false).run("reading \(name)", byteCount: range?.count ?? 0) {
            () throws(ObjectStoreFault) in
            try await store.get(name, range)
        }
    }

    public func list(_ prefix: String, after last: String?) async throws(ObjectStoreFault) -> [StoredObject] {
        try await page(prefix, after: last).objects
    }

    public func page(_ prefix: String, after last: String?) async throws(ObjectStoreFault) -> ObjectPage {
        try await reads.run("listing '\(prefix)'") { () throws(ObjectStoreFault) in
            try await store.page(prefix, after: last)
        }
    }

    public func delete(_ name: String) async throws(ObjectStoreFault) {
        try await writes.run("deleting \(name)") { () throws(ObjectStoreFault) in try await store.delete(name) }
    }

    public func oldVersions(_ prefix: String, after last: String?) async throws(ObjectStoreFault) -> VersionPage {
        try await reads.run("listing the versions of '\(prefix)'") { () throws(ObjectStoreFault) in
            try await store.oldVersions(prefix, after: last)
        }
    }

    public func delete(_ version: ObjectVersion) async throws(ObjectStoreFault) {
        try await writes.run("deleting a version of \(version.name)") { () throws(ObjectStoreFault) in
            try await store.delete(version)
        }
    }

    public func hazards() async throws(ObjectStoreFault) -> [String] {
        try await reads.run("reading the settings") { () throws(ObjectStoreFault) in try await store.hazards() }
    }
}

/// Starts requests in the order of their arrival, as the bounds allow.
private actor Lane {
    private final class Request {
        let purpose: String
        let byteCount: Int
        /// Does the work, and returns what hands its result to the caller.
        let work: @Sendable () async -> @Sendable () -> Void
        let fail: (ObjectStoreFault) -> Void
        var task, deadline: Task<Void, Never>?

        init(
            _ purpose: String, byteCount: Int, work: @escaping @Sendable () async -> @Sendable () -> Void,
            fail: @escaping (ObjectStoreFault) -> Void
        ) {
            (self.purpose, self.byteCount, self.work, self.fail) = (purpose, byteCount, work, fail)
        }
    }

    private let countMax: Int
    private let limits: BoundedStore.Limits
    /// The requests whose callers have no answer yet, by number.
    private var unanswered: [Int: Request] = [:]
    private var waiting = Deque<Int>()
    private var lastNumber = 0
    /// These include a request that has missed its deadline and still runs, as one to a hanging file system does.
    private var runningCount = 0, runningByteCount = 0

    init(countMax: Int, _ limits: BoundedStore.Limits) { (self.countMax, self.limits) = (countMax, limits) }

    /// - Parameter purpose: For messages.
    func run<Value: Sendable>(
        _ purpose: String, byteCount: Int = 0, _ work: @escaping @Sendable () async throws(ObjectStoreFault) -> Value
    ) async throws(ObjectStoreFault) -> Value {
        guard waiting.count < limits.waitingCountMax else {
            throw ObjectStoreFault(.slow, "\(purpose) was not tried, because \(waiting.count) requests are waiting")
        }
        let result: Result<Value, ObjectStoreFault> = await withCheckedContinuation { caller in
            let request = Request(purpose, byteCount: byteCount) {
                do throws(ObjectStoreFault) {
                    let value = try await work()
                    return { caller.resume(returning: .success(value)) }
                } catch { return { caller.resume(returning: .failure(error)) } }
            } fail: {
                caller.resume(returning: .failure($0))
            }
            add(request)
        }
        return try result.get()
    }

    private func add(_ request: Request) {
        lastNumber += 1
        unanswered[lastNumber] = request
        waiting.append(lastNumber)
        startWaiting()
        if request.task == nil { setDeadline(of: lastNumber) }
    }

    private func startWaiting() {
        while let number = waiting.first, let request = unanswered[number], runningCount < countMax,
            runningCount == 0 || runningByteCount + request.byteCount <= limits.byteCountMax
        {
            waiting.removeFirst()
            runningCount += 1
            runningByteCount += request.byteCount
            setDeadline(of: number)
            request.task = Task { [work = request.work, byteCount = request.byteCount] in
                finish(number, byteCount: byteCount, answer: await work())
            }
        }
    }

    private func finish(_ number: Int, byteCount: Int, answer: () -> Void) {
        runningCount -= 1
        runningByteCount -= byteCount
        if let request = unanswered.removeValue(forKey: number) {
            request.deadline?.cancel()
            answer()
        }
        startWaiting()
    }

    private func setDeadline(of number: Int) {
        unanswered[number]?.deadline?.cancel()
        unanswered[number]?.deadline = Task {
            try? await Task.sleep(for: .milliseconds(limits.milliseconds))
            if !Task.isCancelled { expire(number) }
        }
    }

    private func expire(_ number: Int) {
        guard let request = unanswered.removeValue(forKey: number) else { return }
        request.task?.cancel()
        if request.task == nil, let place = waiting.firstIndex(of: number) { waiting.remove(at: place) }
        let what = request.task == nil ? "has waited for other requests for" : "got no answer within"
        request.fail(ObjectStoreFault(.slow, "\(request.purpose) \(what) \(limits.milliseconds) ms"))
        startWaiting()
    }
}
