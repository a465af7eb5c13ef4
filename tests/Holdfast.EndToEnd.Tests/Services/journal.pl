#!/usr/bin/perl
# Appends "NODE RUN NUMBER" lines to a file that it opens once, and copies each to ACKNOWLEDGED after its fsync.
# Exits at the first error.
# Usage: journal.pl FILE ACKNOWLEDGED
use strict;
use warnings;
use IO::Handle;
use Sys::Hostname;

my ($path, $notes) = @ARGV;
my $run = hostname() . " " . int(rand(1e9));
open(my $file, '>>', $path) or die "$path: $!\n";
open(my $acknowledged, '>>', $notes) or die "$notes: $!\n";
for (my $number = 1; ; $number++) {
    my $line = "$run $number\n";
    syswrite($file, $line) == length($line) or die "write: $!\n";
    $file->sync or die "fsync: $!\n";
    syswrite($acknowledged, $line);
    select(undef, undef, undef, 0.02);
}
