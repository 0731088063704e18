# Access to the namespaces of tasks and to the daemon's sockets.

my ($SYS_SETNS, $SYS_PIDFD_OPEN, $SYS_PIDFD_GETFD) = (0 + $ARGV[0], 434, 438);
my $RESOLVER = inet_aton('127.0.0.11');
my %LISTENING = (udp => '07', tcp => '0A');    # socket states in /proc/net

my $daemon = getppid();
my $daemon_pidfd = syscall($SYS_PIDFD_OPEN, $daemon, 0);
open(my $node_namespace, '<', '/proc/self/ns/net') or die "cannot open the network namespace: $!\n";

sub inode {
  return (stat $_[0])[1] // 0;
}

sub daemon_has_exited {
  return getppid() != $daemon;
}

# Returns a copy of one of the daemon's file descriptors. Both refer to the same socket, with one queue.
sub copy_descriptor {
  my $copy = syscall($SYS_PIDFD_GETFD, $daemon_pidfd, 0 + $_[0], 0);
  return if $copy < 0;
  open(my $handle, '+<&=', $copy) or return;
  return $handle;
}

# Returns the file descriptors of the daemon's sockets by inode.
sub daemon_sockets {
  opendir(my $directory, "/proc/$daemon/fd") or return {};
  return {map { (readlink("/proc/$daemon/fd/$_") // '') =~ /^socket:\[(\d+)/ ? ($1 => $_) : () } readdir $directory};
}

# Returns the list that the work returns in a task's namespace.
sub inside {
  my ($task, $work) = @_;
  syscall($SYS_SETNS, fileno $task->{namespace}, 0) == 0 or die "cannot enter $task->{path}: $!\n";
  my @result = eval { $work->() };
  syscall($SYS_SETNS, fileno $node_namespace, 0) == 0 or exit 1;
  die $@ if $@;
  return @result;
}

# Returns the inodes of the 'udp' or 'tcp' sockets that receive a task's queries.
sub listeners {
  my ($task, $protocol) = @_;
  my $address = sprintf('%08X:%04X', unpack('L', $RESOLVER), $task->{port});
  return inside($task, sub {
    open(my $table, '<', "/proc/self/net/$protocol") or die "cannot list sockets: $!\n";
    readline $table;
    my @inodes;
    while (my $row = readline $table) {
      my ($local, $state, $inode) = (split ' ', $row)[1, 3, 9];
      push @inodes, $inode if $local eq $address && $state eq $LISTENING{$protocol};
      last if $protocol eq 'tcp' && $state ne $LISTENING{tcp};    # listeners come first
    }
    return @inodes;
  });
}

# Returns whether a task no longer has an IPv4 address, given in hexadecimal.
sub has_lost {
  my ($task, $address) = @_;
  my ($lost) = inside($task, sub {
    socket(my $probe, AF_INET, SOCK_DGRAM, 0) or return 0;
    return !bind($probe, pack_sockaddr_in(0, pack('H*', $address))) && $!{EADDRNOTAVAIL};
  });
  return $lost;
}
