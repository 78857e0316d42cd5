// SPDX-License-Identifier: Apache-2.0

/// How much one piece of work may cost.
public struct WorkLimits: Hashable, Sendable {
    /// A step is about one value, one lookup or 16 bytes of text.
    public var stepCountMax: Int
    /// The memory that the work allocates, as the work estimates it.
    public var byteCountMax: Int

    public init(stepCountMax: Int, byteCountMax: Int) {
        (self.stepCountMax, self.byteCountMax) = (stepCountMax, byteCountMax)
    }

    /// Enough to compare a schema of the largest size with dozens of earlier versions.
    public static let request = WorkLimits(stepCountMax: 100_000_000, byteCountMax: 128 << 20)
    /// For searching or showing one record. Enough for a megabyte of the densest JSON.
    public static let record = WorkLimits(stepCountMax: 20_000_000, byteCountMax: 64 << 20)
}

/// Why work has ended before it had a result.
public enum WorkRefusal: Error, Hashable, Sendable, CustomStringConvertible {
    case tooManySteps, tooMuchMemory, timedOut, cancelled
    /// Too much other work is waiting.
    case busy

    /// Whether the input is the cause, so that a second try would end the same way.
    public var isPermanent: Bool { self == .tooManySteps || self == .tooMuchMemory }

    public var description: String {
        switch self {
        case .tooManySteps: "it takes more steps than one request may"
        case .tooMuchMemory: "it takes more memory than one request may"
        case .timedOut: "it was not done in time"
        case .cancelled: "it was cancelled"
        case .busy: "too much costly work is waiting"
        }
    }
}

/// Counts what costly work takes, and tells its loops when to stop.
///
/// Once a budget has run out, it stays so. The work then leaves by the shortest way that it has, such as an error or an
/// empty list, so the owner of the budget has to look at `refusal` before it trusts a result. `WorkLane` does that.
///
/// - SeeAlso: docs/contributing/internals/budgets.md
public final class WorkBudget {
    /// Reading a clock costs about one step.
    private static let stepsBetweenPolls = 1_000

    private let limits: WorkLimits
    private let interruption: () -> WorkRefusal?
    private var stepsUntilPoll = WorkBudget.stepsBetweenPolls
    public private(set) var stepCount = 0
    public private(set) var byteCount = 0
    /// Nil while the work may go on.
    public private(set) var refusal: WorkRefusal?

    /// - Parameter interruption: Asked now and then whether time is up or the caller has left. A core has no clock.
    public init(_ limits: WorkLimits = .request, interruption: @escaping () -> WorkRefusal? = { nil }) {
        (self.limits, self.interruption) = (limits, interruption)
    }

    /// Pays for work, if possible before it is done.
    ///
    /// - Returns: Whether the work may go on.
    @discardableResult
    public func spend(steps: Int = 1, bytes: Int = 0) -> Bool {
        guard refusal == nil else { return false }
        stepCount += steps
        byteCount += bytes
        stepsUntilPoll -= steps
        if stepCount > limits.stepCountMax {
            refusal = .tooManySteps
        } else if byteCount > limits.byteCountMax {
            refusal = .tooMuchMemory
        } else if stepsUntilPoll <= 0 {
            (stepsUntilPoll, refusal) = (Self.stepsBetweenPolls, interruption())
        }
        return refusal == nil
    }

    /// Pays for building a text of this size, or a copy of one.
    @discardableResult
    public func spend(text byteCount: Int) -> Bool { spend(steps: 1 + byteCount / 16, bytes: byteCount) }

    /// `spend` for parsers.
    public func require(steps: Int = 1, bytes: Int = 0) throws(ParseError) {
        guard spend(steps: steps, bytes: bytes) else { throw .overBudget }
    }

    /// Runs a part of the work whose memory is free again when it returns.
    public func releasing<Value, Failure>(_ part: () throws(Failure) -> Value) throws(Failure) -> Value {
        let before = byteCount
        defer { byteCount = before }
        return try part()
    }

    /// Grants the full limits again, for the next of many items. An interruption stays.
    public func renew() {
        (stepCount, byteCount) = (0, 0)
        if refusal?.isPermanent == true { refusal = nil }
    }
}
