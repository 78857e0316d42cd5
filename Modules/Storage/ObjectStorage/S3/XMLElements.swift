// SPDX-License-Identifier: Apache-2.0

internal import CExpat

/// An answer of S3 or STS, or one of its elements.
///
/// Of a malformed answer it has the elements that end before the fault, so that an error keeps its code.
struct XMLElements {
    /// `text` leaves out that of inner elements. `end` is the index behind the last of those; nil while it is open.
    private typealias Element = (name: String, text: [UInt8], end: Int?)

    /// All elements in the order in which they begin.
    private final class Tree {
        var elements: [Element] = []
        var open: [Int] = []

        static func of(_ pointer: UnsafeMutableRawPointer?) -> Tree? {
            unsafe pointer.map { unsafe Unmanaged<Tree>.fromOpaque($0).takeUnretainedValue() }
        }
    }

    /// Whether the answer has no bytes at all.
    let isEmpty: Bool
    let isWellFormed: Bool
    private let elements: [Element]
    private var descendants: Range<Int>

    init(_ bytes: [UInt8]) {
        let tree = Tree()
        // XML allows nothing before its declaration, but servers send white space to keep a connection alive.
        isWellFormed = Self.parse(bytes.drop { $0 <= 0x20 }, into: tree)
        (isEmpty, elements, descendants) = (bytes.isEmpty, tree.elements, tree.elements.indices)
    }

    /// The name of the outermost element; nil if there is none.
    var root: String? { elements.first?.name }

    /// The elements of this name at any depth.
    func all(_ name: String) -> [XMLElements] {
        descendants.compactMap { index in
            guard elements[index].name == name, let end = elements[index].end else { return nil }
            var element = self
            element.descendants = index + 1..<end
            return element
        }
    }

    /// The text of the first element of this name.
    subscript(name: String) -> String? {
        elements[descendants].first { $0.name == name && $0.end != nil }.map {
            String(decoding: $0.text, as: UTF8.self)
        }
    }

    private static func parse(_ bytes: ArraySlice<UInt8>, into tree: Tree) -> Bool {
        unsafe bytes.withUnsafeBytes { bytes in
            unsafe myelin_xml_parse(
                bytes.baseAddress, bytes.count, Unmanaged.passUnretained(tree).toOpaque(),
                { owner, name, _ in
                    guard let tree = unsafe Tree.of(owner), let name = unsafe name else { return }
                    tree.open.append(tree.elements.count)
                    tree.elements.append((unsafe String(cString: name), [], nil))
                },
                { owner, text, count in
                    guard let tree = unsafe Tree.of(owner), let index = tree.open.last else { return }
                    unsafe tree.elements[index].text += UnsafeRawBufferPointer(start: text, count: Int(count))
                },
                { owner, _ in
                    guard let tree = unsafe Tree.of(owner), let index = tree.open.popLast() else { return }
                    tree.elements[index].end = tree.elements.count
                })
        }
    }
}
