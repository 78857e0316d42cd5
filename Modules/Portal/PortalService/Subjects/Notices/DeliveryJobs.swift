// SPDX-License-Identifier: Apache-2.0

internal import HTTPCalls
internal import Logging
internal import Primitives
internal import Synchronization
internal import Tenancy

extension Job {
    /// Webhooks take a quarter of the transfers that a process may have under way.
    package static let webhooks = Job("webhooks", seconds: 1) { worker, _ in
        worker.deliveries(
            of: WebhookMessage.self, "webhooks", receiverCountMax: (prompt: 64, all: 64), by: worker.attempt)
    }
    .woken(by: [.due(WebhookMessage.self, "nextAttemptAt")])

    /// Mail servers allow a client few connections at once.
    package static let mail = Job("mail", seconds: 1) { worker, _ in
        guard worker.messenger.sendsMail else { return { _ in .seconds(3_600) } }
        return worker.deliveries(
            of: PendingMail.self, "mail", receiverCountMax: (prompt: 3, all: 32), by: worker.attempt)
    }
    .woken(by: [.due(PendingMail.self, "nextAttemptAt")])
}

extension PortalWorker {
    /// Sends what is due. Each receiver has a task of its own, so that a slow one delays only its own deliveries.
    ///
    /// - Parameter receiverCountMax: The most that are served at once. One counts as prompt for ten seconds.
    fileprivate func deliveries<D: Delivery>(
        of type: D.Type, _ work: String, receiverCountMax: (prompt: Int, all: Int),
        by attempt: @escaping @Sendable (D) async throws -> Void
    ) -> Job.Round {
        let busy = BusyReceivers()
        var taskCount = 0
        // Has an element for each prompt receiver that can be served now.
        let (turns, freeTurns) = AsyncStream<Void>.makeStream()
        for _ in 0..<receiverCountMax.prompt { freeTurns.yield() }
        return { group in
            // The deliveries of busy receivers cannot fill a batch of this size.
            let count = (busy.count + 1) * D.waitingCountMax
            let due = try await store.read {
                try $0.all(D.self, where: "nextAttemptAt", upTo: clock.now.rawValue, atMost: count)
            }
            let queues = Dictionary(grouping: due, by: \.receiver)
            var seen: Set<String> = []
            for receiver in due.map(\.receiver) where seen.insert(receiver).inserted && busy.insert(receiver) {
                if taskCount == receiverCountMax.all { await group.next() } else { taskCount += 1 }
                for await _ in turns { break }
                let ids = queues[receiver, default: []].map(\.id)
                group.addTask {
                    async let _: Void = {
                        // The end of this task cancels the sleep.
                        try? await clock.sleep(for: .seconds(10))
                        freeTurns.yield()
                    }()
                    await send(ids, work, by: attempt)
                    busy.remove(receiver)
                }
            }
            return .zero
        }
    }

    /// Leaves the rest to a later round after a while, so that slow receivers cannot keep all tasks to themselves.
    private func send<D: Delivery>(_ ids: [String], _ work: String, by attempt: (D) async throws -> Void) async {
        let end = clock.uptime + .seconds(5)
        do {
            for id in ids where clock.uptime < end {
                guard let delivery = try await store.change({ try $0.deliveries.claim(D.self, id) }) else { continue }
                async let _: Void = keepClaim(D.self, id)
                try await attempt(delivery)
            }
        } catch {
            // The store has failed, which the portal's status reports. The deliveries stay queued.
            service.logger.debug("\(error)", metadata: ["work": "\(work)"])
        }
    }

    /// Runs until it is cancelled. A failure of the store is in the portal's status.
    private func keepClaim<D: Delivery>(_ type: D.Type, _ id: String) async {
        while (try? await clock.sleep(for: .seconds(5))) != nil {
            try? await store.change { try $0.deliveries.extendClaim(type, id) }
        }
    }

    @Sendable fileprivate func attempt(_ message: WebhookMessage) async throws {
        let (webhook, request) = try await store.read {
            (try $0.find(Webhook.self, message.webhook), try $0.find(ApprovalRequest.self, message.request))
        }
        guard let webhook else { return try await store.change { $0.delete(message) } }
        let failure = await messenger.post(message, about: request, to: webhook)
        try await store.change { draft in
            if failure == nil { draft.delete(message) }
            try draft.deliveries.noteAttempt(atWebhook: webhook.id, failure)
        }
    }

    @Sendable fileprivate func attempt(_ mail: PendingMail) async throws {
        // The person may have left the team, or switched mail off, since the mail was queued.
        guard try await store.read({ try $0.deliveries.mails(mail.notice, to: mail.account) }) else {
            return try await store.change { $0.delete(mail) }
        }
        var failure: (any Error)?
        do {
            try await messenger.mail(mail.notice, to: mail.account, id: mail.id, isAwaited: false)
        } catch is CancellationError {
            return
        } catch {
            failure = error
        }
        let isFinal =
            failure.map { $0 is Undeliverable || $0 is UnconfirmedMail || ($0 as? MailRefusal)?.isPermanent == true }
            ?? true
        // A portal that stops must still store this, or the mail is sent again. The store's deadline ends the task.
        try await Task { [failure] in
            try await store.change { draft in
                if isFinal { draft.delete(mail) }
                try draft.deliveries.noteAttempt(atMailbox: mail.account, trouble: failure.map { "\($0)" })
            }
        }.value
    }
}

extension Messenger {
    func mail(_ notice: Notice, to email: String, id: String, isAwaited: Bool = true) async throws {
        // A client chooses its id and its group's name, and must not add lines of its own.
        func line(_ text: String) -> String {
            String(
                text.map { $0.isNewline || $0.unicodeScalars.first?.properties.generalCategory == .control ? " " : $0 })
        }
        let text = """
            \(line(notice.text))

            \(portal)\(notice.path)

            --\u{20}
            You can switch these mails off: \(portal)/notices

            """
        try await mail(
            to: email, subject: "[Myelin] \(line(notice.type.title(about: notice.about, among: features)))", text: text,
            id: id, isAwaited: isAwaited)
    }
}

/// The receivers that a task of this portal is sending to.
private final class BusyReceivers: Sendable {
    private let names = Mutex<Set<String>>([])

    var count: Int { names.withLock { $0.count } }

    /// - Returns: False if the receiver is busy already.
    func insert(_ name: String) -> Bool { names.withLock { $0.insert(name).inserted } }

    func remove(_ name: String) { names.withLock { _ = $0.remove(name) } }
}
