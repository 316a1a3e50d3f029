#!/usr/bin/env ruby
# A node for the workload echo. Standard output carries the messages, so print with warn.
require 'json'

# Each handler takes the request's body and sender, and returns the reply's fields.
class Node
  def on_init(body, _source)
    @id, @node_ids = body.values_at('node_id', 'node_ids')
    {}
  end

  def on_echo(body, _source)
    { echo: body["echo"] }
  end

  def not_implemented(type)
    { type: 'error', code: 10, text: "#{type} is not implemented" }
  end

  def send_to(dest, body)
    $stdout.write("#{JSON.generate({ src: @id, dest: dest, body: body })}\n")
    $stdout.flush
  end

  def run
    $stdin.each_line do |line|
      source, body = JSON.parse(line).values_at('src', 'body')
      type, id = body.values_at('type', 'msg_id')
      reply = respond_to?("on_#{type}") ? public_send("on_#{type}", body, source) : not_implemented(type)
      send_to(source, { type: "#{type}_ok", in_reply_to: id, **reply }) if id
    end
  end
end

Node.new.run
