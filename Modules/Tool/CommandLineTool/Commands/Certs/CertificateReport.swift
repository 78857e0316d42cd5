// SPDX-License-Identifier: Apache-2.0

import Certificates
import ClusterSecurity
import Foundation
import Primitives
import Text
import Transport

/// Certificates in plain words: one with all that is known of it, several in a table.
struct CertificateReport: Report {
    let certificates: [StoredCertificate]
    /// What to do next, for people.
    var advice: [String] = []

    var document: JSONValue { ["certificates": .array(certificates.map(\.document))] }

    func lines(on terminal: Terminal) -> [String] {
        if certificates.isEmpty { return ["no certificate expires soon"] }
        if certificates.count == 1 { return certificates[0].facts.lines(on: terminal) + advice }
        var table = Table([.text("CERTIFICATE"), .text("FOR"), .text("UNTIL"), .text("STATE")])
        for stored in certificates {
            table.add([
                Cell(stored.name), Cell(stored.purpose), Cell(stored.certificate.notValidAfter.day), stored.state.cell,
            ])
        }
        return table.lines(on: terminal)
    }
}

extension StoredCertificate {
    fileprivate var document: JSONValue {
        [
            "name": .string(name), "file": .string(path), "subject": .string("\(certificate.subject)"),
            "issuer": .string("\(certificate.issuer)"),
            "node": holder.node.map { ["cluster": .string($0.cluster), "role": .string($0.role.rawValue)] } ?? .null,
            "hosts": .strings(holder.hosts), "validFrom": .time(certificate.notValidBefore.timestamp),
            "validUntil": .time(certificate.notValidAfter.timestamp), "state": .string(state.word),
            "serialNumber": .string(serialNumber),
        ]
    }

    fileprivate var facts: Facts {
        var facts = Facts()
        facts.add("file", Cell(path))
        facts.add("name", Cell("\(certificate.subject)"))
        facts.add("for", Cell(purpose))
        facts.add("until", Cell(certificate.notValidAfter.day))
        facts.add("state", state.cell)
        facts.add("signed by", Cell("\(certificate.issuer)"))
        return facts
    }

    private var serialNumber: String { certificate.serialNumber.lowercased() }
}
