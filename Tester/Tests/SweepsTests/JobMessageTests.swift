import TesterSupport
import Testing

@testable import EddySweeps

@Suite(.threaded) struct JobMessageTests {
  @Test(arguments: [
    #"{"seed":1,"kind":"undecided","text":"a\n\"ran\""}"#,
    #"{"seed":1,"kind":"failing","text":"","command":"c","anomalies":["a, b","c; d"]}"#,
    #"{"seed":1,"kind":"failing","text":"t","failure":"crashed"}"#,
    #"{"seed":2,"plan":1,"command":"c","checks":[]}"#,
    #"{"ran":18446744073709551615}"#, #"{"done":[1,50]}"#, #"{"aborted":"why"}"#,
    #"{"seed":1,"kind":"undecided","text":"why","cause":"workload too-few"}"#,
    #"{"stage":"started"}"#, #"{"stage":"ended"}"#, #"{"stage":"repeating","explanation":"e","command":"c"}"#,
    #"{"stage":"slow","text":"t"}"#,
    #"{"directory":"d","command":"c"}"#,
  ])
  func aMessageIsWrittenAsItWasRead(line: String) throws {
    let fields = try require(JSONFields(line.utf8))
    expectEqual(JobMessage(fields)?.json, line)
  }

  @Test(arguments: ["{}", #"{"ran":-1}"#, #"{"done":[2,1]}"#, #"{"seed":1,"kind":"new","text":""}"#])
  func otherObjectsAreRejected(line: String) throws {
    let fields = try require(JSONFields(line.utf8))
    expectEqual(JobMessage(fields)?.json, nil)
  }
}
