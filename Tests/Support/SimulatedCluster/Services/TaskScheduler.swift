// SPDX-License-Identifier: Apache-2.0

import Glibc
@_spi(ExperimentalCustomExecutors) @_spi(ExperimentalScheduling) import _Concurrency

/// Runs the tasks of one run on its thread, as events of its world and in the order in which they became ready.
///
/// A task acts only through the loops of its broker, so the tasks of a killed process can go on without effect.
package final class TaskScheduler {
    private let world: World
    private var ready: [UnownedJob] = []
    /// The alarms of sleeps by the system's clock, which would make a run depend on the machine. They ring only when the
    /// run is over. That does no harm to a timeout that gets cancelled, and any other such sleep shows as a hang.
    private var alarms: [UnownedJob] = []
    private var isDraining = false

    /// Takes every task that the calling thread starts or resumes, until `end`.
    package init(_ world: World) {
        self.world = world
        pthread_setspecific(Executor.shared.key, Unmanaged.passRetained(self).toOpaque())
    }

    /// Starts a task. Its state need not be `Sendable`, because one thread runs everything.
    package func start(_ body: @escaping () async -> Void) {
        nonisolated(unsafe) let body = body
        Task.detached { await body() }
    }

    package func sleep(_ span: Nanoseconds) async {
        await withUnsafeContinuation { (done: UnsafeContinuation<Void, Never>) in world.after(span) { done.resume() } }
    }

    /// Lets the tasks that can end do so.
    package func end() {
        ready += exchange(&alarms, with: [])
        drain()
        pthread_setspecific(Executor.shared.key, nil)
        Unmanaged.passUnretained(self).release()
    }

    private func enqueue(_ job: UnownedJob) {
        if ready.isEmpty, !isDraining { world.after(0) { [self] in drain() } }
        ready.append(job)
    }

    private func drain() {
        isDraining = true
        while !ready.isEmpty {
            for job in exchange(&ready, with: []) { job.runSynchronously(on: Executor.shared.asUnownedTaskExecutor()) }
        }
        isDraining = false
    }

    /// The default executor of the process. Threads without a scheduler get the one that it has replaced.
    private final class Executor: TaskExecutor, SchedulingExecutor, ExecutorFactory {
        static let shared: Executor = {
            _ = instance
            _createExecutors(factory: Executor.self)
            return instance
        }()
        private static let instance = Executor()

        static var mainExecutor: any MainExecutor { instance.main }
        static var defaultExecutor: any TaskExecutor { instance }

        let key: pthread_key_t
        private let main = MainActor.executor
        private let system = Task.defaultExecutor

        private init() {
            var key = pthread_key_t()
            pthread_key_create(&key, nil)
            self.key = key
        }

        private var scheduler: TaskScheduler? {
            pthread_getspecific(key).map { Unmanaged<TaskScheduler>.fromOpaque($0).takeUnretainedValue() }
        }

        func enqueue(_ job: consuming ExecutorJob) {
            let job = UnownedJob(job)
            if let scheduler { scheduler.enqueue(job) } else { system.enqueue(job) }
        }

        func enqueue<C: Clock>(_ job: consuming ExecutorJob, after delay: C.Duration, tolerance: C.Duration?, clock: C)
        {
            if let scheduler { return scheduler.alarms.append(UnownedJob(job)) }
            guard let system = system as? any SchedulingExecutor else { preconditionFailure("\(system) has no timers") }
            system.enqueue(job, after: delay, tolerance: tolerance, clock: clock)
        }
    }
}
