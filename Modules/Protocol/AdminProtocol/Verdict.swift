// SPDX-License-Identifier: Apache-2.0

public import WireProtocol

extension Admin {
    /// The evidence behind "it is safe to go on", from a drill, a plan, a verification or the doctor.
    ///
    /// A verdict without checks is unknown.
    /// - SeeAlso: docs/contributing/decisions/0041-verdicts.md
    public struct Verdict: Message {
        public var checks: [Check] = []  // field 1
        /// What the operator has switched off, and the verdict therefore does not vouch for.
        public var leftOut: [Flaw] = []  // field 2
        public init() {}
    }

    /// One thing that a verdict has looked at, or has tried to.
    public struct Check: Message {
        public enum Result: UInt32, MessageEnum {
            /// Nobody has looked, or there was no answer. This never counts as passed.
            case unknown = 0
            case passed = 1
            case failed = 2

            public static let unspecified = unknown
        }

        public static let flawCountMax = 100

        /// Stable, such as `records`.
        public var name = ""  // field 1
        public var result = Result.unknown  // field 2
        /// A clause in lower case: what was compared and how much, or why the result is unknown.
        public var evidence = ""  // field 3
        public var comparedCount: Int64 = 0  // field 4
        /// At most `flawCountMax`, except for the topics whose records a restore has lost.
        public var flaws: [Flaw] = []  // field 5
        /// The flaws beyond that bound.
        public var omittedCount: Int64 = 0  // field 6
        /// How to get a result, if it is unknown.
        public var remedy = ""  // field 7
        /// What clients will notice although nothing is lost. Notes change no result.
        public var notes: [Flaw] = []  // field 8
        public init() {}
    }

    /// One thing that a check has found wrong, or that a command would lose.
    public struct Flaw: Message {
        /// `KIND:NAME`, such as `group:billing`. An operator accepts a loss by this name.
        public var name = ""  // field 1
        /// A clause in lower case that names the resource.
        public var problem = ""  // field 2
        public var remedy = ""  // field 3
        public init() {}
    }
}

extension Admin.Verdict {
    public init(_ checks: [Admin.Check]) { self.checks = checks }

    /// Passed only if there are checks and all have passed.
    public var result: Admin.Check.Result {
        if checks.contains(where: { $0.result == .failed }) { return .failed }
        return checks.isEmpty || checks.contains { $0.result == .unknown } ? .unknown : .passed
    }
}

extension Admin.Check {
    /// A comparison of `count` out of `total` items. Comparing none is unknown, unless there are none.
    ///
    /// - Parameter items: What is counted, in the plural.
    public init(_ name: String, compared count: Int, of total: Int, _ items: String, flaws: [Admin.Flaw] = []) {
        (self.name, comparedCount) = (name, Int64(count))
        result = !flaws.isEmpty ? .failed : count == 0 && total > 0 ? .unknown : .passed
        evidence = total == 0 ? "no \(items) to compare" : "\(count) of \(total) \(items) compared"
        self.flaws = Array(flaws.prefix(Self.flawCountMax))
        omittedCount = Int64(flaws.count - self.flaws.count)
    }

    /// A check that could not look at all that it has to. Flaws that it has found anyway make it fail.
    ///
    /// - Parameter reason: A clause in lower case.
    public init(_ name: String, unknownBecause reason: String, remedy: String = "", flaws: [Admin.Flaw] = []) {
        self.init(name, compared: 0, of: 1, "", flaws: flaws)
        (evidence, self.remedy) = (reason, remedy)
    }
}

extension Admin.Flaw {
    public init(_ name: String, _ problem: String, remedy: String = "") {
        (self.name, self.problem, self.remedy) = (name, problem, remedy)
    }
}
