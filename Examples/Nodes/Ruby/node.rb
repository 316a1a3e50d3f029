#!/usr/bin/env ruby
# A node for the workloads echo and broadcast, with a thread for the gossip.
#
# A value is sent to each neighbour again and again until the neighbour acknowledges it. The neighbours are those of the
# topology; before it comes, all other nodes.
#
# With a directory as its argument the node syncs each value to a file there before it acknowledges it, and reads the
# file when it starts. It ends if the disk fails. Without a directory a killed node forgets.
require 'json'
require 'set'

class Node
  def initialize
    @state = Mutex.new
    @output = Mutex.new
    @values = Set.new
    open_journal(ARGV[0]) unless ARGV.empty?
    @unacknowledged = {} # For each neighbour, the values that it is not known to have.
    $stdout.sync = true
  end

  def run
    $stdin.each_line do |line|
      message = JSON.parse(line)
      source, body = message.values_at('src', 'body')
      reply = @state.synchronize { handle(source, body) }
      next unless body.key?('msg_id')

      send_to(source, { type: "#{body['type']}_ok", in_reply_to: body['msg_id'], **reply })
    end
  end

  private

  # Opens the file of the values, whose writes are synced, and takes the values that it has.
  def open_journal(directory)
    @journal = File.open(File.join(directory, 'values'), File::RDWR | File::CREAT | File::SYNC)
    @journal.sync = true
    File.open(directory, &:fsync) # The file's name.
    text = @journal.read
    @journal.rewind
    @journal.write("#{text}\n") # After a failed sync, what is read may not be on the disk: write it again.
    text.each_line do |line|
      @values.merge(JSON.parse(line))
    rescue JSON::ParserError
      next # A loss of power may have torn a line.
    end
  end

  # What the reply has beside its type.
  def handle(source, body)
    case body['type']
    when 'init' then start(body)
    when 'topology' then self.neighbours = body['topology'][@id]
    when 'echo' then return { echo: body['echo'] }
    when 'broadcast' then learn([body['message']])
    when 'read' then return { messages: @values.to_a }
    when 'gossip'
      learn(body['messages'])
      acknowledge(source, body['messages'])
      send_to(source, { type: 'gossip_ok', messages: body['messages'] })
    when 'gossip_ok' then acknowledge(source, body['messages'])
    end
    {}
  end

  def start(body)
    @id = body['node_id']
    self.neighbours = body['node_ids'] - [@id]
    Thread.new { gossip }.abort_on_exception = true
  end

  def neighbours=(nodes)
    @unacknowledged = nodes.to_h { |node| [node, @values.dup] }
  end

  def learn(messages)
    new = messages.reject { |value| @values.include?(value) }
    @journal&.write("#{JSON.generate(new)}\n") unless new.empty?
    @values.merge(new)
    @unacknowledged.each_value { |lacking| lacking.merge(new) }
  end

  def acknowledge(node, messages)
    @unacknowledged[node]&.subtract(messages)
  end

  def gossip
    loop do
      sleep(rand(0.2..0.3))
      missing = @state.synchronize { @unacknowledged.transform_values(&:to_a) }
      missing.each do |node, messages|
        send_to(node, { type: 'gossip', messages: messages }) unless messages.empty?
      end
    end
  end

  def send_to(dest, body)
    line = JSON.generate({ src: @id, dest: dest, body: body })
    @output.synchronize { $stdout.puts(line) }
  end
end

Node.new.run
