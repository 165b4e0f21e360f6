#!/usr/bin/perl
# SPDX-License-Identifier: MIT
# Perl's DBD::Pg: a transaction begins with the first statement; one that is executed again is prepared by name.
use strict;
use warnings;
use utf8;
use DBI;
use DBD::Pg;
use JSON::PP;

my $message = decode_json(do { local $/; <STDIN> });
my $id = $message->{id};

sub connection {
	my %options = @_;
	return DBI->connect('dbi:Pg:' . ($options{dsn} // ''), undef, undef,
		{RaiseError => 1, PrintError => 0, AutoCommit => $options{autocommit} // 0});
}

sub insert_order { $_[0]->do('INSERT INTO orders VALUES (?, ?)', undef, $id, $_[1]) }
sub insert_line { $_[0]->do('INSERT INTO lines VALUES (?, ?)', undef, $id, $_[1]) }
sub note { $_[0]->do('INSERT INTO notes VALUES (?, ?)', undef, $id, $_[1]) }

sub order {
	my ($db, $total, $item) = @_;
	insert_order($db, $total);
	insert_line($db, $item);
	$db->commit;
}

# What it says if it fails.
sub state_of {
	my ($db, $code) = @_;
	return eval { $code->(); 1 } ? undef : $db->state;
}

my %cases = (
	ok => sub { order(connection(), 1, 'a') },
	crash => sub { order(connection(), 1, 'a'); exit 1 },
	redo => sub {
		my $db = connection();
		state_of($db, sub { insert_order($db, 1); order($db, 1, 'a') }) and $db->rollback;
		order($db, 2, 'b');
	},
	caught => sub {
		my $db = connection(autocommit => 1);
		insert_order($db, 1);
		note($db, state_of($db, sub { insert_order($db, 1) }));
		insert_line($db, 'a');
	},
	copy => sub {
		my $db = connection();
		$db->do('COPY lines FROM STDIN');
		$db->pg_putcopydata("$id\tx\n") for 1 .. 3;
		$db->pg_putcopyend;
		$db->commit;
	},
	prepared => sub {
		my $db = connection();
		my $line = $db->prepare('INSERT INTO lines VALUES (?, ?)');
		$line->execute($id, $_) for qw(a b);
		$db->commit;
	},
	own => sub {
		my $db = connection();
		order($db, 1, 'a');
		note($db, $db->selectrow_array('SELECT count(*) FROM orders WHERE id = ?', undef, $id));
		$db->commit;
	},
	second => sub {
		my $db = connection();
		insert_order($db, 1);
		my $other = connection(autocommit => 1);
		insert_line($other, 'a');
		$other->disconnect;
		$db->commit;
	},
	pool => sub {
		my @pool = map { connection() } 1 .. 3;
		insert_line($pool[$_], $_) for 0 .. 2;
		$_->commit for @pool;
	},
	lock => sub {
		my $db = connection(autocommit => 1);
		$db->do('SELECT pg_advisory_lock(42)');
		insert_line($db, 'a');
		$db->do('SELECT pg_advisory_unlock(42)');
	},
	settings => sub {
		my $db = connection(autocommit => 1, dsn => "options='-c TimeZone=Asia/Tokyo'");
		$db->do("INSERT INTO notes VALUES (?, current_setting('TimeZone'))", undef, $id);
		note($db, 'é');
	},
	vacuum => sub {
		my $db = connection(autocommit => 1);
		note($db, state_of($db, sub { $db->do('VACUUM orders') }) // 'done');
	},
	deferred => sub {
		my $db = connection();
		my $state = state_of($db, sub { $db->do("INSERT INTO kids VALUES (?, 'nobody')", undef, $id); $db->commit });
		$db->rollback;
		note($db, $state);
		$db->commit;
	},
	serializable => sub {
		my $db = connection();
		my $state = state_of($db, sub {
			$db->do('SET TRANSACTION ISOLATION LEVEL SERIALIZABLE');
			order($db, 1, 'a');
		}) or return;
		$db->rollback;
		note($db, $state);
		$db->commit;
	},
	readonly => sub {
		my $db = connection();
		$db->{ReadOnly} = 1;
		my $state = state_of($db, sub { order($db, 1, 'a') });
		$db->rollback;
		$db->{ReadOnly} = 0;
		note($db, $state);
		order($db, 2, 'b');
	},
);
$cases{$message->{do}}->();
