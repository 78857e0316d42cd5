// SPDX-License-Identifier: Apache-2.0

import Testing
import WireProtocol

@Suite("the client catalogue")
struct ClientCatalogueTests {
    @Test("ids lie in the client family and ascend; a session goes both ways")
    func ids() {
        let ids = Clients.methods.map(\.id.rawValue)
        #expect(ids == ids.sorted() && Set(ids).count == ids.count)
        #expect(ids.allSatisfy { $0 >> 8 == 5 })
        #expect(Clients.session.descriptor.shape == .bidirectional)
    }
}
