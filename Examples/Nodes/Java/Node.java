import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node for the workloads echo and broadcast: an executor for the requests, a scheduled one for the gossip.
 *
 * <p>A value is sent to each neighbour again and again until the neighbour acknowledges it. The neighbours are those of
 * the topology; before it comes, all other nodes.
 *
 * <p>With a directory as its argument the node syncs each value to a file there before it acknowledges it, and reads the
 * file when it starts. It ends if the disk fails. Without a directory a killed node forgets.
 */
public final class Node {
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final PrintStream output = new PrintStream(System.out, false);
  private String id = "";
  private OutputStream journal = OutputStream.nullOutputStream();
  private final Set<Integer> values = new TreeSet<>();
  /** For each neighbour, the values that it is not known to have. */
  private final Map<String, Set<Integer>> unacknowledged = new TreeMap<>();

  /** Opens the file of the values, whose writes are synced, and takes the values that it has. */
  private void openJournal(Path directory) throws IOException {
    Path path = directory.resolve("values");
    journal = Files.newOutputStream(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    try (var names = FileChannel.open(directory)) {
      names.force(true);
    }
    String text = Files.readString(path);
    remember(text); // After a failed sync, what is read may not be on the disk: write it again.
    // A loss of power may have torn a line.
    text.lines().filter(line -> line.matches("\\[[-0-9, ]*\\]")).forEach(line -> values.addAll(numbers(line)));
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    var node = new Node();
    if (arguments.length > 0) {
      node.openJournal(Path.of(arguments[0]));
    }
    var requests = Executors.newFixedThreadPool(2);
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      var message = line;
      requests.execute(() -> node.receive(message));
    }
    requests.shutdown();
    requests.awaitTermination(1, TimeUnit.SECONDS);
    node.timer.shutdownNow();
  }

  private synchronized void receive(String line) {
    String source = string(line, "src");
    String type = string(line, "type");
    String rest = handle(source, type, line);
    String number = field(line, "msg_id");
    if (!number.isEmpty()) {
      send(source, "\"type\":\"" + type + "_ok\",\"in_reply_to\":" + number + rest);
    }
  }

  /** Returns what the reply has beside its type and the number of the request. */
  private String handle(String source, String type, String line) {
    switch (type) {
      case "init" -> start(line);
      case "topology" -> setNeighbours(field(line, id));
      case "echo" -> {
        return ",\"echo\":" + field(line, "echo");
      }
      case "broadcast" -> learn(numbers(field(line, "message")));
      case "read" -> {
        return ",\"messages\":" + values;
      }
      case "gossip" -> {
        Set<Integer> received = numbers(field(line, "messages"));
        learn(received);
        acknowledge(source, received);
        send(source, "\"type\":\"gossip_ok\",\"messages\":" + received);
      }
      case "gossip_ok" -> acknowledge(source, numbers(field(line, "messages")));
      default -> { }
    }
    return "";
  }

  private void start(String line) {
    id = string(line, "node_id");
    setNeighbours(field(line, "node_ids"));
    scheduleGossip();
  }

  private void setNeighbours(String nodes) {
    unacknowledged.clear();
    items(nodes).filter(node -> !node.equals(id)).forEach(node -> unacknowledged.put(node, new TreeSet<>(values)));
  }

  private void learn(Set<Integer> received) {
    var fresh = new TreeSet<>(received);
    fresh.removeAll(values);
    if (!fresh.isEmpty()) {
      remember(fresh.toString());
      values.addAll(fresh);
      unacknowledged.values().forEach(lacking -> lacking.addAll(fresh));
    }
  }

  private void remember(String line) {
    try {
      journal.write((line + "\n").getBytes());
    } catch (IOException error) {
      error.printStackTrace();
      Runtime.getRuntime().halt(1); // An exception would end only this thread.
    }
  }

  private void acknowledge(String node, Set<Integer> received) {
    unacknowledged.getOrDefault(node, new TreeSet<>()).removeAll(received);
  }

  private void scheduleGossip() {
    timer.schedule(this::gossip, 200 + ThreadLocalRandom.current().nextInt(100), TimeUnit.MILLISECONDS);
  }

  private synchronized void gossip() {
    unacknowledged.forEach((node, missing) -> {
      if (!missing.isEmpty()) {
        send(node, "\"type\":\"gossip\",\"messages\":" + missing);
      }
    });
    scheduleGossip();
  }

  private void send(String dest, String body) {
    output.println("{\"src\":\"" + id + "\",\"dest\":\"" + dest + "\",\"body\":{" + body + "}}");
    output.flush();
  }

  /**
   * The text of a field's value. This is enough of JSON for these workloads: values are numbers, lists without lists in
   * them, and strings without quotes in them.
   */
  private static String field(String line, String name) {
    Matcher matcher = FIELDS.computeIfAbsent(name, Node::pattern).matcher(line);
    return matcher.find() ? matcher.group(1) : "";
  }

  private static final Map<String, Pattern> FIELDS = new ConcurrentHashMap<>();

  private static Pattern pattern(String name) {
    return Pattern.compile("\"" + name + "\": *(\"[^\"]*\"|\\[[^\\]]*\\]|[^,}]*)");
  }

  private static String string(String line, String name) {
    return field(line, name).replace("\"", "");
  }

  private static Set<Integer> numbers(String list) {
    return items(list).map(Integer::valueOf).collect(Collectors.toCollection(TreeSet::new));
  }

  private static Stream<String> items(String list) {
    return Stream.of(list.split("[\\[\\]\", ]+")).filter(item -> !item.isEmpty());
  }
}
