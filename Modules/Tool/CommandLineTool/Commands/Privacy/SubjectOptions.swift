// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Text
import TextFiles

/// The people of an erasure or a privacy request.
struct SubjectOptions: ParsableArguments {
    @Option(name: .customLong("subject"), parsing: .unconditionalSingleValue, help: "A person's key. Can be repeated.")
    var subjects: [String] = []

    @Option(help: ArgumentHelp("A list or a CSV file; - is standard input.", valueName: "file"), completion: .file())
    var subjectsFile: String?

    @Option(help: ArgumentHelp("The file's column with the keys, by title or number.", valueName: "column"))
    var column: String?

    @Flag(help: "Take each line as one key, and question none.")
    var verbatim = false

    func validate() throws {
        if subjects.isEmpty, subjectsFile == nil {
            throw ValidationError("name people with --subject or --subjects-file")
        }
        if column != nil, subjectsFile == nil { throw ValidationError("--column needs --subjects-file") }
    }

    func read(in context: CommandEnvironment) throws -> GivenSubjects {
        var (given, seen) = (GivenSubjects(), Set<[UInt8]>())
        func add(from origin: String, _ place: (Int) -> String, _ read: () throws -> SubjectList) throws {
            do {
                let list = try read()
                for note in list.notes { context.console.note("\(origin): \(note).".printable) }
                for (line, key) in zip(list.lines, list.subjects) where seen.insert(Array(key.utf8)).inserted {
                    given.keys.append(key)
                    given.places.append(place(line))
                }
            } catch let refusal as SubjectList.Refusal {
                throw Failure.usage("\(origin): \(refusal)", advice: refusal.advice)
            }
        }
        if !subjects.isEmpty {
            try add(from: "--subject", { "--subject number \($0)" }) {
                try SubjectList(keys: subjects, isVerbatim: verbatim)
            }
        }
        if let subjectsFile {
            let file = try TextFile(subjectsFile, in: context)
            try add(from: file.name, { "line \($0) of \(file.name)" }) {
                try SubjectList(file.text, SubjectList.Options(isVerbatim: verbatim, column: column))
            }
        }
        return given
    }
}

struct GivenSubjects {
    private static let shownCountMax = 10

    var keys: [String] = []
    /// Where the user gave each key, such as `line 7 of people.csv`.
    var places: [String] = []

    /// Titles, empty lines and repetitions make the portal's positions differ from the numbers of a file's lines.
    func tell(notFound positions: [Int]?, in context: CommandEnvironment) {
        let missing = (positions ?? []).map { $0 - 1 }.filter(places.indices.contains)
        for index in missing.prefix(Self.shownCountMax) {
            context.console.note("not found: \(places[index])".printable)
        }
        if missing.count > Self.shownCountMax { context.console.note("and \(missing.count - Self.shownCountMax) more") }
    }
}

extension SubjectList.Refusal {
    /// The options of the tool that let the list pass.
    fileprivate var advice: [String] {
        let verbatim = "If the keys are meant exactly as they are written, add --verbatim."
        return switch wayOut {
        case .verbatim: [verbatim]
        case .column:
            ["If it is a table, name the column with the keys: --column TITLE, or --column NUMBER.", verbatim]
        case nil: []
        }
    }
}
