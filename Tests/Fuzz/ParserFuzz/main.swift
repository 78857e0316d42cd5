// SPDX-License-Identifier: Apache-2.0

import Glibc
import Harness
import Primitives

// Feeds arbitrary bytes to the parser that the variable PARSER names, or lists the names if it is not set. Each parser
// has a folder of its name in Corpus/parsers. No input may trap, and what is read has to survive its writer.
//
// Linked/ has symbolic links to sources that are internal to their modules, some of which would bring SwiftNIO along.

let parsers: [String: (SharedBytes) -> Void] = [
    "addresses": checkAddresses, "audit": checkAudit, "certificate": checkCertificate, "contract": checkContract,
    "dead-letter": checkDeadLetter, "encodings": checkEncodings, "group": checkGroupRecord, "json": checkJSON,
    "markdown": checkMarkdown, "metadata": checkMetadata, "names": checkNames, "pattern": checkPattern,
    "properties": checkProperties, "quantities": checkQuantities, "raft": checkRaftMessage,
    "registry-dump": checkRegistryDump, "sasl": checkSASL, "search": checkSearch, "settings": checkSettings,
    "share": checkShareRecord, "snapshot": checkSnapshot, "tier": checkTier, "token": checkToken,
    "transaction": checkTransactionRecord, "http-events": checkEvents,
    "usage": checkUsage, "xml": checkXML, "yaml": checkYAML,
    "postgres-messages": checkPostgresMessages, "postgres-values": checkPostgresParameter,
]

if let name = getenv("PARSER").map({ String(cString: $0) }) {
    guard let parser = parsers[name] else { fatalError("there is no parser '\(name)'") }
    fuzz(parser)
} else {
    print(parsers.keys.sorted().joined(separator: "\n"))
}
