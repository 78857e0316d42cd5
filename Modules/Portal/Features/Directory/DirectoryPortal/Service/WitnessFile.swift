// SPDX-License-Identifier: Apache-2.0

internal import DirectoryModel
internal import FoundationEssentials

/// Keeps a portal's witness in its data folder, where it outlasts a restore of the brokers' folders.
struct WitnessFile {
    private let file: URL

    init(in folder: String) { file = URL(filePath: folder + "/directory.json") }

    /// Nil if the file is missing or damaged.
    func read() -> DirectoryState.Mark? {
        try? JSONDecoder().decode(DirectoryState.Mark.self, from: Data(contentsOf: file))
    }

    func write(_ mark: DirectoryState.Mark) throws { try JSONEncoder().encode(mark).write(to: file, options: .atomic) }
}
