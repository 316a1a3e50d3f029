import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.regex.Pattern;

/** A node for the workload echo. Standard output carries the messages, so print to System.err. */
public final class Node {
  private String id = "";

  private void handle(String request) {
    switch (string(request, "type")) {
      case "init" -> {
        id = string(request, "node_id");
        reply(request, "init_ok", "");
      }

      case "echo" -> reply(request, "echo_ok", ",\"echo\":" + field(request, "echo"));

      default -> notImplemented(request);
    }
  }

  private void notImplemented(String request) {
    reply(request, "error", ",\"code\":10,\"text\":\"" + string(request, "type") + " is not implemented\"");
  }

  private void reply(String request, String type, String fields) {
    String number = field(request, "msg_id");
    if (!number.isEmpty()) {
      send(string(request, "src"), type, ",\"in_reply_to\":" + number + fields);
    }
  }

  /** Sends a message. Each of the fields begins with a comma. */
  private void send(String dest, String type, String fields) {
    System.out.println(
        "{\"src\":\"" + id + "\",\"dest\":\"" + dest + "\",\"body\":{\"type\":\"" + type + "\"" + fields + "}}");
  }

  /** The JSON text of a number, a flat array or a string without escapes; empty if the field is missing. */
  private static String field(String message, String name) {
    var matcher = Pattern.compile("\"" + name + "\": *(\"[^\"]*\"|\\[[^\\]]*\\]|[^,}]*)").matcher(message);
    return matcher.find() ? matcher.group(1) : "";
  }

  private static String string(String message, String name) {
    return field(message, name).replace("\"", "");
  }

  public static void main(String[] arguments) {
    new BufferedReader(new InputStreamReader(System.in)).lines().forEach(new Node()::handle);
  }
}
