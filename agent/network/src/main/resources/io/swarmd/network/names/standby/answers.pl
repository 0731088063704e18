# Answers from the tables that swarmd has computed (NameTables.java). StandbyTest compares them with those of Rules.java.

my ($A, $PTR, $MX, $AAAA, $SRV, $OPT) = (1, 12, 15, 28, 33, 41);
my ($SERVFAIL, $NXDOMAIN, $REFUSED) = (2, 3, 5);
my ($RESPONSE, $OPCODE, $AUTHORITATIVE, $TRUNCATED, $RECURSION_DESIRED, $RECURSION_AVAILABLE) =
    (0x8000, 0x7800, 0x400, 0x200, 0x100, 0x80);
my ($HEADER_BYTES, $MIN_PACKET_BYTES, $MAX_PACKET_BYTES, $MAX_BYTES) = (12, 512, 4096, 65535);
my $QUERIED_NAME = "\xC0\x0C";    # points to the question
my $TTL = 5;

my %tables;    # by network id; strings, which take a tenth of the memory of hashes

sub set_table {
  my ($network_id, $entries) = @_;
  delete $tables{$network_id};
  $tables{$network_id} = "\t$entries\t" if length $entries;
}

# Returns the values of a key in a network, or nothing.
sub entry {
  my ($network, $key) = @_;
  my $table = \($tables{$network->{id}} // return);
  my $start = index($$table, "\t$key ");
  return if $start < 0;
  $start += length "\t$key ";
  return [split ' ', substr($$table, $start, index($$table, "\t", $start) - $start)];
}

sub find_in {
  my ($name, @networks) = @_;
  my @found = map { $_->{own_names}{$name} ? $_->{addresses} : entry($_, "name $name") } @networks;
  return (grep({ @$_ } @found), @found)[0];
}

# Returns the addresses of a name, which may end with the name of a network.
sub find {
  my ($task, $name) = @_;
  my $found = find_in($name, @{$task->{networks}});
  for (my $dot = rindex($name, '.'); $dot > 0 && !$found; $dot = rindex($name, '.', $dot - 1)) {
    $found = find_in(substr($name, 0, $dot), grep { lc $_->{name} eq substr($name, $dot + 1) } @{$task->{networks}});
  }
  return $found;
}

sub name_of {
  my ($task, $address) = @_;
  for my $network (@{$task->{networks}}) {
    my $names = entry($network, "address $address") or next;
    return "$names->[0].$network->{name}";
  }
  return;
}

# Returns the address in a reverse lookup.
sub reversed {
  my ($name) = @_;
  return sprintf('%02x' x 4, $4, $3, $2, $1) if $name =~ /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.in-addr\.arpa$/;
  return $name =~ /^((?:[0-9a-f]\.){32})ip6\.arpa$/ ? join('', reverse split /\./, $1) : 'none';
}

# Returns nothing unless the message is a query.
sub parse_query {
  my ($bytes, $by_tcp) = @_;
  return if length $bytes <= $HEADER_BYTES;
  my ($id, $flags, $questions) = unpack('a2 n n', $bytes);
  return if $flags & ($RESPONSE | $OPCODE) || $questions != 1;
  my ($at, @labels) = ($HEADER_BYTES);
  while (my $length = vec($bytes, $at++, 8)) {
    return if $length > 63 || $at + $length > $HEADER_BYTES + 255;
    push @labels, substr($bytes, $at, $length) =~ s/([^!-~]|\.)/sprintf('\\%03d', ord $1)/ger;
    $at += $length;
  }
  return if length $bytes < $at + 4;
  my ($type, undef, undef, $next_type, $size) = unpack('n n C n n', substr($bytes, $at));
  my $edns = defined $size && $next_type == $OPT;
  return {bytes => $bytes, id => $id, flags => $flags, name => lc join('.', @labels), type => $type, edns => $edns,
      question => substr($bytes, $HEADER_BYTES, $at + 4 - $HEADER_BYTES), by_tcp => $by_tcp,
      limit => $by_tcp ? $MAX_BYTES : $edns && $size > $MIN_PACKET_BYTES ? $size : $MIN_PACKET_BYTES};
}

# Returns nothing unless the text is a valid name.
sub encode_name {
  my @labels = split /\./, $_[0];
  return if length $_[0] > 253 || grep { !length || length > 63 } @labels;
  return pack('(C/a)*', @labels) . "\0";
}

sub record {
  my ($name, $type, $data) = @_;
  return pack('a* n n N n/a', $name, $type, 1, $TTL, $data);
}

sub address_type {
  return length $_[0] == 8 ? $A : $AAAA;
}

sub address_record {
  my ($name, $address) = @_;
  return record($name, address_type($address), pack('H*', $address));
}

# Returns a response with as many answers as fit, in random order because clients take the first.
sub response {
  my ($query, $code, $answers, $additional) = @_;
  my @left = @{$answers // []};
  my @options = $query->{edns} ? pack('C n n N n', 0, $OPT, $MAX_PACKET_BYTES, 0, 0) : ();
  my $room = $query->{limit} - $HEADER_BYTES - length join('', $query->{question}, @options);
  my @shuffled = map { splice(@left, rand @left, 1) } 1 .. @left;
  my @sent = grep { ($room -= length) >= 0 } @shuffled;
  my @extra = (grep({ ($room -= length) >= 0 } @{$additional // []}), @options);
  my $flags = $RESPONSE | $RECURSION_AVAILABLE | ($query->{flags} & $RECURSION_DESIRED) | $code;
  $flags |= $AUTHORITATIVE if $code != $SERVFAIL;
  $flags |= $TRUNCATED if @sent < @shuffled;
  return join('', pack('a2 n5', $query->{id}, $flags, 1, 0 + @sent, 0, 0 + @extra), $query->{question}, @sent, @extra);
}

sub answer_addresses {
  my ($task, $query) = @_;
  my $found = find($task, $query->{name});
  return $task->{keeps_single_names} && $query->{name} !~ /\./ ? response($query, 0) : undef if !$found;
  my @wanted = grep { address_type($_) == $query->{type} } @$found;
  return response($query, @$found ? 0 : $NXDOMAIN, [map { address_record($QUERIED_NAME, $_) } @wanted]);
}

sub answer_pointer {
  my ($task, $query) = @_;
  my $name = name_of($task, reversed($query->{name})) // return;
  my $target = encode_name($name) // return;
  return response($query, 0, [record($QUERIED_NAME, $PTR, $target)]);
}

sub answer_port {
  my ($task, $query) = @_;
  my ($port, $name) = $query->{name} =~ /^_(\d{1,5})\._(?:tcp|udp)\.(.+)/ or return;
  my $found = $port <= 65535 && find($task, $name) or return;
  my (%services, @hosts);
  for my $address (@$found) {
    my $host = encode_name(name_of($task, $address) // $name) // next;
    $services{$host} = record($QUERIED_NAME, $SRV, pack('n3 a*', 0, 0, $port, $host));
    push @hosts, address_record($host, $address);
  }
  return response($query, @$found ? 0 : $NXDOMAIN, [values %services], \@hosts);
}

sub answer_other_type {
  my ($task, $query) = @_;
  my $may_exist_outside = $query->{type} != $MX && $query->{name} =~ /\./ && !$task->{internal_only};
  return !$may_exist_outside && find($task, $query->{name}) ? response($query, 0) : undef;
}

my %RULES = ($A => \&answer_addresses, $AAAA => \&answer_addresses, $PTR => \&answer_pointer, $SRV => \&answer_port);

# Returns undef if the query must be forwarded.
sub answer {
  my ($task, $query) = @_;
  my $rule = $RULES{$query->{type}} // \&answer_other_type;
  return $rule->($task, $query) // ($task->{internal_only} ? response($query, $SERVFAIL) : undef);
}
