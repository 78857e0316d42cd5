// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Testing

@Suite("the folder of a path")
struct ParentFolderTests {
    @Test("a bare name has no folder, however short it is", arguments: ["", "k", "é", ".", "k/", "key.pem"])
    func bareName(path: String) {
        #expect(parentFolder(of: path).isEmpty)
    }

    @Test(
        "a path loses its last component, and the root stays",
        arguments: [("./k", "."), ("é/k", "é"), ("a/b//c/", "a/b"), ("/k", "/"), ("/", "/"), ("//", "/")])
    func lastComponent(path: String, folder: String) {
        #expect(parentFolder(of: path) == folder)
    }
}
