# Holds copies of the daemon's DNS sockets, and reads them while the daemon does not (docs/reference/data-plane.md, 5).
# Standby.java sends the commands, one per line. The end of the input means that the daemon has stopped.

my $TICK = 0.1;
my $STALL_COVER = 1;    # seconds until a stalled daemon gets the queries back
my $HANDOVER_INTERVAL = 1;
my ($MAX_CONNECTIONS, $IDLE_TIMEOUT) = (64, 10);
my $MAX_QUEUED = 1024;

my %tasks;    # by id
my $socket_mask;    # the sockets of all tasks, for select; undefined after a change
my %unread;    # what waited at the last tick, by file descriptor
my $daemon_sockets;    # valid for one batch of commands
my $orphaned;
my $problem = '';

sub handle_query {
  my ($task, $bytes, $by_tcp, $reply) = @_;
  my $query = parse_query($bytes, $by_tcp) or return;
  my $answer = answer($task, $query);
  defined $answer ? $reply->($answer) : forward($task, $query, $reply);
}

# Returns whether there was a packet.
sub read_packet {
  my ($task) = @_;
  my $client = recv($task->{udp}, my $bytes, $MAX_PACKET_BYTES, MSG_DONTWAIT) or return 0;
  handle_query($task, $bytes, 0, sub { send($task->{udp}, $_[0], MSG_DONTWAIT, $client) if $task->{udp} });
  return 1;
}

# Returns whether there was a connection. The daemon has made the listener non-blocking.
sub accept_connection {
  my ($task) = @_;
  accept(my $client, $task->{tcp}) or return 0;
  return 1 if $task->{connections} >= $MAX_CONNECTIONS;
  $task->{connections}++;
  my $queries = 0;
  my $end = sub { shutdown($client, SHUT_RDWR) };
  my $idle = after($IDLE_TIMEOUT, $end);
  watch_messages($client, sub {
    cancel($idle);
    return $task->{connections}-- if !@_;
    return $end->() if $task->{released} && $queries >= 2;    # after A and AAAA, the client must reconnect for current names
    $queries++;
    $idle = after($IDLE_TIMEOUT, $end);
    handle_query($task, $_[0], 1, sub { send_message($client, $_[0]) });
  });
  return 1;
}

sub serve {
  my ($task) = @_;
  watch($task->{udp}, read => sub { read_packet($task) });
  watch($task->{tcp}, read => sub { accept_connection($task) });
}

# Serves the tasks whose query the daemon has left unread for a whole tick.
sub cover_stalls {
  if (!defined $socket_mask) {
    $socket_mask = '';
    vec($socket_mask, fileno $_, 1) = 1 for map { @$_{qw(udp tcp)} } values %tasks;
  }
  my %before = %unread;
  %unread = ();
  select(my $readable = $socket_mask, undef, undef, 0) > 0 or return;
  for my $task (values %tasks) {
    for my $socket (grep { vec($readable, fileno $_, 1) } @$task{qw(udp tcp)}) {
      my $first = 'connection';
      recv($socket, $first, $MIN_PACKET_BYTES, MSG_PEEK | MSG_DONTWAIT) // next if $socket == $task->{udp};
      $unread{fileno $socket} = $first;
      next if !exists $before{fileno $socket} || $before{fileno $socket} ne $first;
      serve($task);
      cancel($task->{cover} // ());
      $task->{cover} = after($STALL_COVER, sub { unwatch(@$task{qw(udp tcp)}) if !$orphaned });
    }
  }
}

# Returns a task with its sockets, or nothing if it has ended meanwhile.
sub acquire {
  my ($path, $inode, $port) = @_;
  my $task = {path => $path, inode => $inode, port => $port, forwards => 0, connections => 0};
  open($task->{namespace}, '<', $path) && inode($task->{namespace}) == $inode or return;
  $daemon_sockets //= daemon_sockets();
  for my $protocol (qw(udp tcp)) {
    my @listeners = listeners($task, $protocol);
    $task->{known_listeners}{$_} = 1 for @listeners;
    my ($wanted) = grep { $daemon_sockets->{$_} } @listeners or return;
    $task->{$protocol} = copy_descriptor($daemon_sockets->{$wanted}) // return;
    return if inode($task->{$protocol}) != $wanted;
  }
  undef $socket_mask;
  return $task;
}

sub network {
  my ($id, $name, $addresses, @own_names) = split / /, $_[0], -1;
  return {id => $id, name => $name, addresses => [split /,/, $addresses], own_names => {map { $_ => 1 } @own_names}};
}

sub set_task {
  my ($id, $path, $inode, $port, $servers, $internal_only, $keeps_single_names, @networks) = split /\t/, $_[0];
  my $task = $tasks{$id} // acquire($path, $inode, $port) // return;
  $task->{servers} = [map { server($_, 1) } split ' ', $servers];
  $task->{internal_only} = $internal_only eq 'true';
  $task->{keeps_single_names} = $keeps_single_names eq 'true';
  $task->{networks} = [map { network($_) } @networks];
  $tasks{$id} = $task;
}

sub forget {
  my $task = delete $tasks{$_[0]} or return;
  $task->{released} = 1;
  undef $socket_mask;
  cancel($task->{cover} // ());
  unwatch(@$task{qw(udp tcp)});
  return $task;
}

# The daemon may still use the sockets, so they must not be changed.
sub drop {
  my $task = forget($_[0]) or return;
  close delete $task->{$_} for qw(udp tcp);
}

# Gives up the sockets of a stopped daemon, and answers the queries that they have already received.
sub release {
  my $task = forget($_[0]);
  # A socket that is connected to itself gets no more queries, but can still send answers.
  connect($task->{udp}, getsockname $task->{udp});
  for (1 .. $MAX_QUEUED) { read_packet($task) or last }
  for (1 .. $MAX_QUEUED) { accept_connection($task) or last }
  close delete $task->{tcp};
  return $task;
}

# Forgets the networks that a task has left without a daemon, as by 'swarmd clean'. Returns whether that was its last one.
sub has_left_networks {
  my ($task) = @_;
  my @before = @{$task->{networks}};
  $task->{networks} = [grep { !grep { address_type($_) == $A && has_lost($task, $_) } @{$_->{addresses}} } @before];
  return @before && !@{$task->{networks}};
}

# A new daemon must be seen twice, which gives its own standby time to copy its sockets.
sub has_successor {
  my ($task) = @_;
  return grep { !$task->{known_listeners}{$_} && $task->{new_listeners}{$_}++ } listeners($task, 'udp');
}

my @draining;
sub hand_over {
  for my $id (keys %tasks) {
    my $task = $tasks{$id};
    push @draining, release($id) if inode($task->{path}) != $task->{inode} || has_left_networks($task) || has_successor($task);
  }
  @draining = grep { $_->{forwards} || $_->{connections} } @draining;
  exit if !%tasks && !@draining;
}

sub take_over {
  exit if !%tasks;
  $orphaned = 1;
  unwatch(\*STDIN);
  serve($_) for values %tasks;
  every($HANDOVER_INTERVAL, \&hand_over);
}

# Ends a batch of commands. Problems are reported only here, because nobody reads the output in between.
sub acknowledge {
  undef $daemon_sockets;
  syswrite(STDOUT, 'ok ' . ($problem =~ tr/\n/ /r) . "\n");
  $problem = '';
}

my %COMMANDS = (names => sub { set_table(split /\t/, $_[0], 2) }, servers => \&set_node_servers, task => \&set_task,
    drop => \&drop, sync => \&acknowledge);

my $input = '';
sub read_commands {
  sysread(STDIN, $input, 65536, length $input) or return take_over();
  for my $line (split /\n/, substr($input, 0, rindex($input, "\n") + 1, '')) {
    my ($command, $arguments) = split /\t/, $line, 2;
    guarded(sub { $COMMANDS{$command}->($arguments) });
  }
}

$0 = 'dns-standby';
$SIG{PIPE} = 'IGNORE';
$SIG{__WARN__} = sub { $problem = $_[0] };
copy_descriptor(2) or die "pidfd_getfd needs Linux 5.6 and CAP_SYS_PTRACE: $!\n";
acknowledge();
watch(\*STDIN, read => \&read_commands);
every($TICK, sub { daemon_has_exited() ? take_over() : cover_stalls() if !$orphaned });
run_loop($TICK);
