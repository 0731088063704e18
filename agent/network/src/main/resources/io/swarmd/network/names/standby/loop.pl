# The event loop of the standby DNS server. StandbyProcess.java runs the files of this directory as one program.
# Only modules of Debian's perl-base may be used.
use strict;
use warnings;
use Socket qw(:DEFAULT MSG_DONTWAIT SOCK_NONBLOCK);

my %watches;    # by file descriptor
my %masks = (read => '', write => '');
my @timers;

# Seconds on a monotonic clock. Time::HiRes is not in perl-base.
open(my $uptime, '<', '/proc/uptime') or die "cannot read /proc/uptime: $!\n";
sub now {
  sysseek($uptime, 0, 0);
  sysread($uptime, my $text, 64);
  return (split ' ', $text)[0];
}

# Calls the handler whenever the handle is ready to 'read' or 'write'. Replaces its earlier handler.
sub watch {
  my ($handle, $event, $handler) = @_;
  unwatch($handle);
  $watches{fileno $handle} = {handle => $handle, handler => $handler};
  vec($masks{$event}, fileno $handle, 1) = 1;
}

# Perl closes a handle when its last reference is gone, which is often this one.
sub unwatch {
  for my $handle (@_) {
    vec($_, fileno $handle, 1) = 0 for values %masks;
    delete $watches{fileno $handle};
  }
}

sub after {
  my ($seconds, $handler) = @_;
  push @timers, {due => now() + $seconds, handler => $handler};
  return $timers[-1];
}

sub cancel {
  delete $_->{handler} for @_;
}

sub every {
  my ($seconds, $handler) = @_;
  after($seconds, sub { every($seconds, $handler); $handler->() });
}

# One bad query or vanished task must not affect the others.
sub guarded {
  my ($handler) = @_;
  eval { $handler->(); 1 } or warn $@ if $handler;
}

# Timers are checked once per tick.
sub run_loop {
  my ($tick) = @_;
  my $next_tick = 0;
  while (1) {
    my ($readable, $writable) = @masks{qw(read write)};
    if (select($readable, $writable, undef, $next_tick - now()) > 0) {
      my $ready = unpack('b*', $readable | $writable);
      while ($ready =~ /1/g) {
        my $watch = $watches{pos($ready) - 1} or next;
        guarded($watch->{handler});
      }
    }
    my $now = now() + 0.005;    # the clock counts hundredths
    next if $now < $next_tick;
    $next_tick = now() + $tick;
    my @due = grep { $_->{due} <= $now } @timers;
    @timers = grep { $_->{due} > $now && $_->{handler} } @timers;
    guarded(delete $_->{handler}) for @due;
  }
}

# Calls the handler with each DNS message of a TCP connection, and without one at its end.
sub watch_messages {
  my ($socket, $handler) = @_;
  my $buffer = '';
  watch($socket, read => sub {
    recv($socket, my $bytes, 4096, MSG_DONTWAIT) // ($!{EAGAIN} and return);
    if (!length $bytes) {
      unwatch($socket);
      return $handler->();
    }
    $buffer .= $bytes;
    while (length $buffer >= 2 && length $buffer >= 2 + unpack('n', $buffer)) {
      $handler->(unpack('n/a', substr($buffer, 0, 2 + unpack('n', $buffer), '')));
    }
  });
}

# Never waits: a peer that does not read loses its connection.
sub send_message {
  my ($socket, $message) = @_;
  my $sent = send($socket, pack('n/a', $message), MSG_DONTWAIT) // 0;
  shutdown($socket, SHUT_RDWR) if $sent < 2 + length $message;
}
