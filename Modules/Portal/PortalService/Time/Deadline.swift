// SPDX-License-Identifier: Apache-2.0

/// How long the portal waits or works before it fails a request, or answers with less.
///
/// These are all of them. `myelin.portal.deadline.factor` multiplies each, so only a `PortalClock` tells the length.
/// - SeeAlso: docs/guides/portal.md
package struct Deadline: Sendable {
    let milliseconds: Int64

    private init(milliseconds: Int64) { self.milliseconds = milliseconds }
    private init(seconds: Int64) { self.init(milliseconds: seconds * 1_000) }

    // MARK: Parts that a page can do without

    /// A new survey of a small cluster, if there is a recent one to fall back on.
    static let freshSurvey = Deadline(milliseconds: 70)
    /// The chart of a topic's writes, and the graph of its copies.
    static let activity = Deadline(seconds: 1)
    /// Any other such part: lag, schemas, costs, a first survey.
    package static let pagePart = Deadline(seconds: 2)
    /// News of a topic before a change, which can go on with the topic's row.
    static let topicNews = Deadline(seconds: 3)

    // MARK: What a request needs

    /// Any question to a cluster that is known to be unwell.
    static let unwellCluster = Deadline(seconds: 2)
    /// A change while the cluster takes no writes. A broker that restarts is often back by then.
    static let blockedWrite = Deadline(seconds: 3)
    /// One question to a cluster.
    package static let question = Deadline(seconds: 5)
    /// The deletion of a dropped table before that of its topic.
    static let tableEnd = Deadline(seconds: 8)
    /// Any call of a cluster, and so a change, which may still be stored if it is given up earlier.
    package static let call = Deadline(seconds: 10)
    /// A test mail or a mailed link.
    static let awaitedMail = Deadline(seconds: 10)
    /// The wait of an SQL query for its turn.
    static let queryTurn = Deadline(seconds: 10)
    /// The description of topics by a healthy cluster, which may be busy.
    static let topicFacts = Deadline(seconds: 15)
    /// The registry's answer about a project, which cannot do without it.
    static let projectSchemas = Deadline(seconds: 20)
    /// A change in a Kafka Connect worker, or a validation, for which a plug-in connects to its database.
    package static let workerChange = Deadline(seconds: 25)
    /// An audit of completeness in a healthy cluster.
    static let completeness = Deadline(seconds: 30)
    /// The next record of a range that has to be read to its end.
    static let nextRecord = Deadline(seconds: 30)
    /// A whole request with an `Idempotency-Key`, which continues after the listener has answered 503 at 30 s.
    package static let keyedRequest = Deadline(seconds: 60)
    /// The wait for a client to take the next part of an export, and the whole transfer.
    static let exportPart = Deadline(seconds: 120)
    static let export = Deadline(seconds: 3_600)

    // MARK: Searches, which answer with what they have found

    static let auditSearch = Deadline(milliseconds: 70)
    package static let recordScan = Deadline(seconds: 2)
    /// The search for transaction markers in an audit of completeness.
    static let markerSearch = Deadline(seconds: 3)
    /// The part of a download of records that is scanned before its first byte.
    static let download = Deadline(seconds: 10)
    /// A trial of a schema or of validation on recent records.
    static let trial = Deadline(seconds: 10)
    /// A batch of an agent's requests, of which no further one begins after it.
    package static let agentBatch = Deadline(seconds: 10)

    /// One slice of a privacy request's scan, after which its progress is stored.
    static let privacySlice = Deadline(seconds: 2)

    // MARK: Start and health

    /// The cluster's rows at the start. After it the portal serves those that it had.
    static let firstRows = Deadline(seconds: 2)
    /// The first adoption report after the start.
    package static let firstReport = Deadline(seconds: 10)
    /// A cluster counts as down after this. A broker waits 2 s for its peers and 2 s for the controllers before it
    /// answers without them.
    static let health = Deadline(seconds: 5)
}
