# Forwards queries to other DNS servers, in the order of EngineUpstream.java.

my $MAX_FORWARDS = 256;    # per task
my ($FORWARD_TIMEOUT, $NEXT_SERVER_DELAY) = (4, 0.5);
# The Engine knows its own names at once. It passes all others to swarmd, which does not answer now.
my $ENGINE_TIMEOUT = 0.1;
my $ENGINE = {%{server('127.0.0.11#53', 1)}, source => pack_sockaddr_in(0, inet_aton('127.0.0.12'))};

my @node_servers;
open(my $random, '<', '/dev/urandom') or die "cannot read /dev/urandom: $!\n";

sub server {
  my ($text, $in_task) = @_;
  my (undef, $found) = Socket::getaddrinfo(split(/#/, $text), {flags => Socket::AI_NUMERICHOST});
  return $found ? {family => $found->{family}, address => $found->{addr}, in_task => $in_task} : ();
}

sub set_node_servers {
  @node_servers = map { server($_, 0) } split ' ', $_[0];
}

sub response_code {
  return vec($_[0], 3, 8) & 0x0F;
}

sub connect_to {
  my ($task, $server, $type) = @_;
  my $open = sub {
    socket(my $socket, $server->{family}, $type | SOCK_NONBLOCK, 0) or return;
    return if $server->{source} && !bind($socket, $server->{source});
    return connect($socket, $server->{address}) || $!{EINPROGRESS} ? $socket : ();
  };
  my ($socket) = $server->{in_task} ? inside($task, $open) : $open->();
  return $socket;
}

# Sends a query by the client's protocol. Calls the handler with the answer, or without one if the server fails.
sub exchange {
  my ($socket, $query, $handler) = @_;
  sysread($random, my $id, 2);    # so that others cannot fake an answer
  my $message = $id . substr($query->{bytes}, 2);
  my $received = sub {
    my $answer = $_[0] // '';
    unwatch($socket);
    return $handler->() if length $answer < $HEADER_BYTES || substr($answer, 0, 2) ne $id;
    return $handler->() if grep { response_code($answer) == $_ } $SERVFAIL, $REFUSED;
    $handler->($query->{id} . substr($answer, 2));
  };
  if ($query->{by_tcp}) {
    watch($socket, write => sub { send_message($socket, $message); watch_messages($socket, $received) });
  } else {
    send($socket, $message, 0);
    watch($socket, read => sub {
      recv($socket, my $answer, $MAX_BYTES, 0) // ($!{EAGAIN} and return);
      $received->($answer);
    });
  }
}

# Calls the handler once: with the first answer of any server, or without one.
sub ask {
  my ($task, $query, $servers, $timeout, $handler) = @_;
  my $request = {task => $task, query => $query, servers => [@$servers], handler => $handler, pending => 0, sockets => []};
  $request->{timers} = [after($timeout, sub { finish($request) })];
  ask_next($request);
}

sub ask_next {
  my ($request) = @_;
  return if !$request->{handler};
  my $server = shift @{$request->{servers}} or return $request->{pending} || finish($request);
  my $type = $request->{query}{by_tcp} ? SOCK_STREAM : SOCK_DGRAM;
  my $socket = connect_to($request->{task}, $server, $type) or return ask_next($request);
  $request->{pending}++;
  push @{$request->{sockets}}, $socket;
  push @{$request->{timers}}, after($NEXT_SERVER_DELAY, sub { ask_next($request) });
  exchange($socket, $request->{query}, sub {
    $request->{pending}--;
    @_ ? finish($request, @_) : ask_next($request);
  });
}

sub finish {
  my ($request, $answer) = @_;
  my $handler = delete $request->{handler} or return;
  unwatch(@{$request->{sockets}});
  cancel(@{$request->{timers}});
  $handler->($answer);
}

sub forward {
  my ($task, $query, $reply) = @_;
  return if $task->{forwards} >= $MAX_FORWARDS;
  $task->{forwards}++;
  my $done = sub { $task->{forwards}--; $reply->($_[0] // response($query, $SERVFAIL)) };
  my $servers = @{$task->{servers}} ? $task->{servers} : \@node_servers;
  my $ask_engine = sub { ask($task, $query, [$ENGINE], $ENGINE_TIMEOUT, @_) };
  my $ask_servers = sub { ask($task, $query, $servers, $FORWARD_TIMEOUT, @_) };
  return $ask_engine->(sub { $_[0] ? $done->(@_) : $ask_servers->($done) }) if $query->{name} !~ /\./;
  $ask_servers->(sub {
    my ($answer) = @_;
    $answer && response_code($answer) != $NXDOMAIN ? $done->($answer) : $ask_engine->(sub { $done->($_[0] // $answer) });
  });
}
