import TesterSupport
import Testing

/// The tests that run programs in virtual time.
///
/// They run alone, because the tracer uses the signals of the whole process. Without root it also forks, and the child
/// would wait forever for a lock that another test's thread held.
@Suite(.threadedAlone, .serialized, .needsPtrace) enum ProgramTests {}
