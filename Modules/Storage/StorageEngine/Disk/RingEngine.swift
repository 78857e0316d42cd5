// SPDX-License-Identifier: Apache-2.0

import CShims
import Glibc
import Primitives

/// Runs submitted operations through io_uring.
///
/// At most `capacity` operations are in the kernel, so the completion queue cannot overflow; the rest wait in
/// `backlog`. `slots` keeps each operation's file and buffer alive until it completes.
@safe final class RingEngine: SubmissionEngine {
    /// The size of the submission queue. A shard seldom syncs more files in one round; a full queue is submitted early.
    static let entryCount: UInt32 = 256
    /// How long deinit waits for operations that are still in the kernel.
    static let drainMilliseconds: Int64 = 5000
    static let drainStepMilliseconds: Int64 = 100
    /// The kernel gives a ring four threads for each processor, and serves what blocks in the order of arrival. Syncs
    /// leave two of them free, or a write of the journal could wait behind hundreds.
    static let synchronizeCountMax = max(2, 4 * sysconf(Int32(_SC_NPROCESSORS_ONLN)) - 2)

    let signal: CompletionSignal
    /// Valid from init to deinit; touched by the disk's one thread only.
    private let ring: OpaquePointer
    private let capacity: Int
    private var slots: [Slot?] = []
    private var freeSlots: [Int] = []
    private var inFlightCount = 0
    private var backlog = Fifo<Slot>()
    /// The syncs beyond `synchronizeCountMax`, and the number of the others.
    private var heldSynchronizes = Fifo<Submission>()
    private var synchronizeCount = 0

    /// A submission and, for a read, the number of bytes read so far.
    private struct Slot {
        let submission: Submission
        var done = 0
        var retryCount = 0
    }

    /// How often a read is repeated that the kernel turns away. Its caller then gets the fault.
    private static let retryCountMax = 16

    /// The token of the cancel request. It is not a valid slot index.
    private static let cancelToken = UInt64.max

    /// - Throws: EPERM, ENOSYS, ENOMEM and others where the system refuses io_uring or its version lacks what is
    ///   needed.
    init(signal: CompletionSignal) throws(DiskFault) {
        var ring: OpaquePointer?
        let result = unsafe myelin_ring_create(Self.entryCount, signal.descriptor, &ring)
        guard result == 0, let ring = unsafe ring else {
            throw DiskFault(.open, target: "io_uring", errno: -result)
        }
        self.signal = signal
        unsafe self.ring = unsafe ring
        capacity = unsafe Int(myelin_ring_capacity(ring))
    }

    deinit {
        backlog.removeAll()
        heldSynchronizes.removeAll()
        drain()
        unsafe myelin_ring_destroy(ring)
    }

    var mechanism: String { "io_uring" }

    func submit(_ submission: Submission) {
        if case .synchronize = submission.work {
            guard synchronizeCount < Self.synchronizeCountMax else { return heldSynchronizes.append(submission) }
            synchronizeCount += 1
        }
        let slot = Slot(submission: submission)
        // Operations in the backlog go first.
        guard backlog.isEmpty, queue(slot) else { return backlog.append(slot) }
    }

    func flush() {
        guard unsafe myelin_ring_unsubmitted(ring) > 0 else { return }
        let result = handOver()
        // The kernel is short of memory or needs completions collected first. Signal the owner, which does both again.
        if result < 0 { signal.set() }
    }

    func takeFinished(into finished: inout [Finished]) {
        forEachCompletion { completion in
            guard let index = Int(exactly: completion.token), let slot = release(index) else { return }
            settle(slot, result: completion.result, into: &finished)
        }
        queueBacklog()
        while synchronizeCount < Self.synchronizeCountMax, let held = heldSynchronizes.popFirst() { submit(held) }
        flush()
    }

    // MARK: Towards the kernel

    private func queueBacklog() {
        for _ in 0..<backlog.count {
            guard inFlightCount < capacity, let slot = backlog.popFirst() else { return }
            guard queue(slot) else { return backlog.append(slot) }
        }
    }

    /// - Returns: True if the operation is in the submission queue or the kernel; false if it must wait in the backlog.
    private func queue(_ slot: Slot) -> Bool {
        guard inFlightCount < capacity else { return false }
        let index = freeSlots.last ?? slots.count
        guard push(slot, token: UInt64(index)) || (handOver() >= 0 && push(slot, token: UInt64(index))) else {
            // The kernel is short of memory. Signal the owner, so that it tries again.
            signal.set()
            return false
        }
        if index == slots.count {
            slots.append(slot)
        } else {
            freeSlots.removeLast()
            slots[index] = slot
        }
        inFlightCount += 1
        return true
    }

    /// Resubmits an operation that the kernel completed only in part.
    private func requeue(_ slot: Slot) {
        if !queue(slot) { backlog.append(slot) }
    }

    private func push(_ slot: Slot, token: UInt64) -> Bool {
        switch slot.submission.work {
        case .synchronize(let file):
            return unsafe myelin_ring_push_fdatasync(ring, file.descriptor, token)
        case .durableWrite(let file, let position, let bytes):
            // The kernel reads `bytes`, which `slots` holds until the completion.
            return unsafe bytes.withUnsafeBytes {
                unsafe myelin_ring_push_write(ring, file.descriptor, $0.baseAddress, UInt32($0.count), position, token)
            }
        case .read(let file, let position, let buffer):
            // The kernel writes into `buffer`, which `slots` holds until the completion; an operation's length is 32
            // bits.
            let count = UInt32(min(buffer.count - slot.done, 1 << 30))
            return unsafe myelin_ring_push_read(
                ring, file.descriptor, buffer.base + slot.done, count, position + Int64(slot.done), token)
        case .remove, .trim, .synchronizePaths, .synchronizeRange:
            preconditionFailure("work on paths was given to the ring, which would need operations for each name")
        }
    }

    /// - Returns: The number of operations submitted, or the negated errno of a temporary shortage.
    private func handOver() -> Int32 {
        while true {
            let result = unsafe myelin_ring_submit(ring)
            switch -result {
            case EINTR: continue
            case EAGAIN, EBUSY, ENOMEM: return result
            default:
                precondition(result >= 0, "io_uring_enter: errno \(-result)")
                return result
            }
        }
    }

    // MARK: From the kernel

    private func forEachCompletion(_ body: (myelin_ring_completion) -> Void) {
        unsafe withUnsafeTemporaryAllocation(of: myelin_ring_completion.self, capacity: 64) { completions in
            var taken: UInt32
            repeat {
                taken = unsafe myelin_ring_take(ring, completions.baseAddress, 64)
                for index in 0..<Int(taken) { unsafe body(completions[index]) }
            } while taken == 64
        }
    }

    private func release(_ index: Int) -> Slot? {
        guard let slot = slots[index] else { preconditionFailure("a completion for empty slot \(index)") }
        slots[index] = nil
        freeSlots.append(index)
        inFlightCount -= 1
        return slot
    }

    private func settle(_ slot: Slot, result: Int32, into finished: inout [Finished]) {
        var slot = slot
        let outcome: DiskCompletion.Outcome
        switch slot.submission.work {
        case .synchronize(let file):
            synchronizeCount -= 1
            outcome = result < 0 ? .failed(SystemCalls.synchronizeFault(file, errno: -result)) : .synchronized
        case .durableWrite(let file, _, _) where SystemCalls.maybeEndDirectWrites(to: file, after: -result):
            return requeue(slot)
        case .durableWrite(let file, _, let bytes):
            // A direct write is cut short only when the file cannot grow.
            let fault = DiskFault(.write, target: file.path, errno: result < 0 ? -result : ENOSPC)
            outcome = result == bytes.count ? .synchronized : .failed(fault)
        case .read(_, _, let buffer) where result >= 0:
            slot.done += Int(result)
            // A signal can cause a short read. Only a read of zero bytes means the end of the file.
            guard result == 0 || slot.done == buffer.count else { return requeue(slot) }
            outcome = .read(buffer.shared(count: slot.done))
        case .read where (result == -EINTR || result == -EAGAIN) && slot.retryCount < Self.retryCountMax:
            slot.retryCount += 1
            return requeue(slot)
        case .read(let file, _, _):
            outcome = .failed(DiskFault(.read, target: file.path, errno: -result))
        case .remove, .trim, .synchronizePaths, .synchronizeRange:
            preconditionFailure("work on paths came back from the ring")
        }
        finished.append(Finished(submission: slot.submission, outcome: outcome))
    }

    // MARK: Closing

    /// Cancels the operations in flight and waits for them. The buffers of any that do not finish in time are leaked on
    /// purpose, because the kernel may still use them.
    private func drain() {
        guard inFlightCount > 0 else { return }
        _ = handOver()
        if unsafe myelin_ring_push_cancel_all(ring, Self.cancelToken) { _ = handOver() }
        var stepsLeft = Self.drainMilliseconds / Self.drainStepMilliseconds
        while inFlightCount > 0 && stepsLeft > 0 {
            if unsafe myelin_ring_wait(ring, Self.drainStepMilliseconds) < 0 { stepsLeft -= 1 }
            forEachCompletion { completion in
                if let index = Int(exactly: completion.token) { _ = release(index) }
            }
        }
        if inFlightCount > 0 { _ = unsafe Unmanaged.passRetained(Leaked(slots)) }
    }

    private final class Leaked {
        let slots: [Slot?]
        init(_ slots: [Slot?]) { self.slots = slots }
    }
}
