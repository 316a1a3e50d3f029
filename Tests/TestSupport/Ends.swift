package import EddyEventLoop

/// A pipe's ends, to be taken one by one.
package final class Ends {
  package var read: Descriptor?
  package var write: Descriptor?

  package init(_ pipe: consuming Pipe) {
    read = consume pipe.readEnd
    write = consume pipe.writeEnd
  }
}
