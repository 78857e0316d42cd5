// SPDX-License-Identifier: Apache-2.0

import DataContracts
import Governance
import HTTPCalls
import Harness
import Ledger
import Markdown
import Primitives
import RecordBatch
import RecordSearch
import RegistryClient
import ServiceSettings
import Settings
import Tenancy
import Text
import TextFiles
import Tiering
import Usage
import Yams

// What people type or upload, and what other programs answer in text.

func checkQuantities(_ bytes: SharedBytes) {
    let text = bytes.utf8Text
    _ = (DurationText.parse(text), SizeText.parse(text), TimeText.parts(of: text))
    roundTrip(text, read: TimeText.parse, write: TimeText.format)
    _ = roundTrip(text, read: { Day($0) }, write: \.description)?.finalAt
    _ = roundTrip(text, read: { Month($0) }, write: \.description)?.days
    roundTrip(text, read: { UnitPrice($0) }, write: \.description)
    roundTrip(text, read: { Currency($0) }, write: \.description)
    roundTrip(text, read: { Percentage($0) }, write: \.description)
}

func checkNames(_ bytes: SharedBytes) {
    let (text, name) = bytes.twoTexts
    roundTrip(text, read: { TopicID($0) }, write: \.description)
    roundTrip(text, read: { Residency($0) }, write: \.description)
    roundTrip(text, read: { ScanPosition($0) }, write: \.description)
    roundTrip(text, read: NumericAddress.canonical, write: \.self)
    roundTrip(name, read: { try PolicyRule(PolicySubject(text), $0) }, write: \.constraintText)
    _ = (NumericAddress.isPublic(text), ListedObject(text), PartitionFolder.parse(text))
    guard let pattern = NamePattern(text) else { return }
    _ = (pattern.matches(name, tenant: "shop"), pattern.example(like: name, tenant: nil))
}

/// A URL, and a mail address that becomes the sender and the recipient of a mail with the whole input in it.
func checkAddresses(_ bytes: SharedBytes) {
    let text = bytes.utf8Text
    roundTrip(text, read: { HTTPLocation($0) }, write: \.description)
    guard let address = MailAddress(parsing: text) else { return }
    let mail = Mail(from: address, to: address, subject: text, text: text, id: "a", date: Timestamp(0))
    let lines = mail.bytes.split(separator: 0x0a).prefix { $0.count > 1 }
    require(lines.count { $0.first != 0x20 } == 9, "the address has added a header")
}

func checkRegistryDump(_ bytes: SharedBytes) {
    guard let json = try? JSONValue(parsing: bytes.array), let dump = try? RegistryDump(json) else { return }
    require((try? RegistryDump(dump.json)) != nil, "a written dump cannot be read")
}

func checkEncodings(_ bytes: SharedBytes) {
    let (array, text) = (bytes.array, bytes.utf8Text)
    require(Base64.decodeCanonical(Base64.encode(array)) == array, "Base64")
    require(Base64.decode(Base64.encodeURLSafe(array)) == array, "Base64 for URLs")
    require(ByteText.unescaped(ByteText.escaped(array)) == array, "escapes")
    _ = (Base64.decode(text), Base64.decodeCanonical(text), ByteText.unescaped(text), SavedText.decodeASCII(array))
    guard let saved = try? SavedText.decode(array) else { return }
    for isVerbatim in [false, true] { _ = try? SubjectList(saved, SubjectList.Options(isVerbatim: isVerbatim)) }
}

/// SchemaFuzz covers the reader and the compact writer. This adds comments, the other styles, decimals and YAML.
func checkJSON(_ bytes: SharedBytes) {
    guard let value = try? JSONValue(parsing: JSONValue.removingComments(from: bytes.utf8Text)) else { return }
    require((try? JSONValue(parsing: value.text(in: JSONStyle(.indented)))) == value, value.text)
    require((try? JSONValue(parsing: value.text(in: JSONStyle(.spaced, .tool)))) != nil, value.text)
    if let number = JSONNumber(validating: value.text) {
        _ = (number.integer, number.writtenScale, number.rounded(to: Float.self), number.canonicalText)
        let decimal = BinaryDecimal.bytes(of: number, scale: 3).flatMap { BinaryDecimal.text(of: $0, scale: 3) }
        require(decimal.map { JSONNumber($0) == number } ?? true, "\(number) became \(decimal ?? "")")
    }
    guard let yaml = try? value.yaml() else { return }
    require((try? TextFile(Array(yaml.utf8), named: "fuzzed").yamlDocuments()) != nil, "unreadable: \(yaml)")
}

func checkYAML(_ bytes: SharedBytes) {
    func height(of node: Node) -> Int {
        let heights = node.mapping?.map { height(of: $0.value) } ?? node.sequence?.map(height)
        return 1 + (heights?.max() ?? 0)
    }
    guard let root = try? TextFile(bytes.array, named: "fuzzed").yaml() else { return }
    require(height(of: root) <= 100, "the document is \(height(of: root)) deep")
}

/// An ODCS contract in JSON, whose tree is the same as that of YAML.
func checkContract(_ bytes: SharedBytes) {
    guard let json = try? JSONValue(parsing: bytes.array), let reader = try? ODCSReader(FileNode(json)) else { return }
    _ = (reader.contract.odcs, reader.contract.asyncAPI())
}

func checkPattern(_ bytes: SharedBytes) {
    let (text, subject) = bytes.twoTexts
    for pattern in [try? TextPattern(text), try? TextPattern(text, dialect: .re2), try? TextPattern(wholly: text)] {
        var steps = 20_000
        _ = pattern?.matches(subject, steps: &steps)
    }
}

/// A condition, and the text that a record has as its key, its value and a header.
func checkSearch(_ bytes: SharedBytes) {
    let (condition, text) = bytes.twoTexts
    let headers = [RecordHeader(key: SharedBytes("trace"), value: SharedBytes(text))]
    let filters = [
        RecordFilter(key: condition), RecordFilter(text: condition), RecordFilter(header: condition),
        RecordFilter(field: condition),
    ]
    for filter in filters { _ = filter.matches(key: text, value: text, headers: headers) }
    if let terms = try? SearchBar(today: "2027-01-31", isTime: { $0.hasSuffix("h") }).read(condition) {
        _ = SearchTerms([.field: text]).adding(terms).comparisons
        require(MatchMarks(terms).parts(of: text).joined() == text, "the marks change '\(text)'")
    }
    TimeHistogram(condition).map { require(TimeHistogram("\($0)") == $0, "'\(condition)' is not read back") }
    for filter in [RecordFilter(key: text), RecordFilter(text: text)] {
        require(filter.matches(key: text, value: text, headers: []), "'\(text)' does not find itself")
    }
}

func checkMarkdown(_ bytes: SharedBytes) {
    _ = MarkdownDocument.excerpt(of: bytes.utf8Text, countMax: 20)
    guard let html = try? MarkdownDocument(bytes.utf8Text).html(below: 1) else { return }
    for tag in html.utf8.split(separator: UInt8(ascii: "<")).map({ $0.prefix { $0 != UInt8(ascii: ">") } }) {
        let isActive = ["script", "img", "iframe", "style", "a href=\"javascript:"].contains {
            tag.starts(with: $0.utf8)
        }
        require(!isActive, html)
    }
}

/// One definition for each way of checking a value.
private let definitions = Dictionary(
    [SettingsTable.node, .topic, .group, .clientMetrics].flatMap(\.definitions).map {
        ("\($0.kind) \($0.unit) \(Mirror(reflecting: $0.allowed).children.first?.label ?? "\($0.allowed)")", $0)
    }
) { first, _ in first }.sorted { $0.key < $1.key }.map(\.value)

/// The name of a broker's setting, and its value. Without a known name, the value goes to every kind of setting.
func checkSettings(_ bytes: SharedBytes) {
    let (name, value) = bytes.twoTexts
    for definition in SettingsTable.node[name].map({ [$0] }) ?? definitions {
        roundTrip(value, read: definition.checked, write: \.self)
    }
}

func checkProperties(_ bytes: SharedBytes) {
    for value in PropertiesText.values(of: bytes.utf8Text, verbatim: ["sasl.password"]).values {
        _ = (PropertiesText.options(ofJAAS: value), PropertiesText.pem(value))
    }
}

func checkXML(_ bytes: SharedBytes) {
    let document = XMLElements(bytes.array)
    _ = (document.root, document.all("Contents").map { $0["Key"] })
}

/// A line for each header, with `=` after its name.
func checkDeadLetter(_ bytes: SharedBytes) {
    let headers = bytes.array.split(separator: 0x0a).map { line in
        let name = line.prefix { $0 != UInt8(ascii: "=") }
        return (name: String(decoding: name, as: UTF8.self), value: Array(line.dropFirst(name.count + 1)))
    }
    _ = DeadLetter(headers: headers)?.masked
}
