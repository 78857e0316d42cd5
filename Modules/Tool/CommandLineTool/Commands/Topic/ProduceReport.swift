// SPDX-License-Identifier: Apache-2.0

import MyelinClient
import Primitives
import Text
import ToolRecords
import WireProtocol

/// What `topic produce` stored, and what it did not.
struct ProduceReport: Report {
    /// Of lines in a sentence; the document has all.
    private static let shownRangeCount = 8

    let topic: String
    let tally: ProduceTally
    let elapsed: Int64
    let blankLineCount: Int64
    /// Nothing behind it was sent.
    let lastLine: Int64
    let shortfall: Shortfall
    /// What ended the command; nil where all went well.
    let failure: (any Error)?
    /// All of the input was read.
    let isAtEnd: Bool
    /// What records were made of: `line` or `value`.
    let noun: String

    /// Why the first record is not stored, or why no more was read.
    private var cause: (any Error)? {
        // What was given up because something else had failed says nothing.
        let isGivenUp = (shortfall.error as? ClientError)?.reason == .closed
        return isGivenUp ? failure : shortfall.error ?? failure
    }

    func lines(on terminal: Terminal) -> [String] {
        let places = tally.spans.map { "\($0.partition): \($0.first)-\($0.last)" }
        let first =
            "produced \(Wording.count(tally.recordCount, "record")) (\(Wording.bytes(tally.byteCount))) to \(topic) in "
            + Wording.compactDuration(nanoseconds: elapsed)
            + (blankLineCount > 0 ? ", without \(Wording.count(blankLineCount, "blank line"))" : "")
        return [first.printable] + (places.isEmpty ? [] : ["offsets by partition  " + places.joined(separator: ", ")])
    }

    var document: JSONValue {
        [
            "topic": .string(topic), "recordCount": .integer(tally.recordCount), "byteCount": .integer(tally.byteCount),
            "elapsedNanoseconds": .integer(elapsed),
            "partitions": .array(
                tally.spans.map {
                    [
                        "partition": .integer($0.partition.rawValue), "firstOffset": .integer($0.first.rawValue),
                        "lastOffset": .integer($0.last.rawValue),
                    ]
                }),
            "blankLineCount": .integer(blankLineCount), "lastLine": .integer(lastLine),
            "failedRecordCount": .integer(shortfall.recordCount),
            "failedLines": .array(
                shortfall.lines.map { ["first": .integer($0.lowerBound), "last": .integer($0.upperBound)] }),
            "invalidLines": .array(
                shortfall.invalidLines.map { ["line": .integer($0.line), "reason": .string($0.reason)] }),
            "error": .error(cause.map { RPCError(describing: $0) }),
        ]
    }

    /// Throws what ended the command, and says which lines are left to be sent.
    func check(_ console: Console) throws {
        guard let cause else { return }
        guard !(cause is CancellationError), !Task.isCancelled else {
            console.tell("interrupted", advice: rest)
            throw CancellationError()
        }
        let failure = (cause as? Failure) ?? (cause as? ClientError).map { Failure($0) } ?? Failure(reason(cause))
        throw Failure(failure.message, advice: reasons + failure.advice + rest, status: failure.status)
    }

    /// Why the broker found lines invalid.
    private var reasons: [String] {
        let shown = shortfall.invalidLines.prefix(Self.shownRangeCount).map { "\(noun) \($0.line): \($0.reason)" }
        return shown
            + (shortfall.invalidLines.count > shown.count ? ["More are invalid: --output json lists them."] : [])
    }

    /// What is left to be sent.
    private var rest: [String] {
        var sentences: [String] = []
        if !shortfall.lines.isEmpty {
            let ranges = shortfall.lines.prefix(Self.shownRangeCount).map {
                $0.count == 1 ? "\($0.lowerBound)" : "\($0.lowerBound)-\($0.upperBound)"
            }
            let more = shortfall.lines.count - ranges.count
            sentences.append(
                (shortfall.isUncertain ? "Not acknowledged, and perhaps stored: " : "Not stored: ")
                    + (shortfall.recordCount == 1 ? noun : "\(noun)s") + " \(ranges.joined(separator: ", "))"
                    + (more > 0 ? " and \(more) ranges more" : "")
                    + ", \(Wording.count(shortfall.recordCount, "record")).")
        }
        if !isAtEnd {
            sentences.append(
                lastLine == 0 ? "Nothing was sent." : "Nothing behind \(noun) \(lastLine) was sent.")
        }
        return sentences
    }
}

extension RPCError {
    /// As documents show it.
    fileprivate init(describing error: any Error) {
        switch error {
        case let error as ClientError:
            var (code, reason) = (RPCErrorCode.internalFault, "")
            switch error.reason {
            case .refused(let name): (code, reason) = (.refused, name)
            case .rpc(let cause): code = cause
            case .timedOut: code = .deadlineExceeded
            case .closed: code = .cancelled
            case .invalidArgument: code = .invalidRequest
            case .malformedAnswer, .damaged: break
            }
            self.init(code, error.message, remedy: error.remedy, reason: reason, isRetryable: error.isRetriable)
        case let failure as Failure:
            self.init(.invalidRequest, failure.message, remedy: failure.advice.joined(separator: ". "))
        case is CancellationError: self.init(.cancelled, "interrupted")
        default: self.init(.internalFault, CommandLineTool.reason(error))
        }
    }
}

extension RecordPosition {
    /// The answer to a record that was typed.
    var sentence: String { "partition \(partition.partition), offset \(offset.map { "\($0)" } ?? "unknown")" }
}
