package io.swarmd.agent.docker.capture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.roaringbitmap.RoaringBitmap;

/**
 * A block device with ext4, as the kernel's events name it. They count sectors from the start of the whole disk.
 *
 * @param device its number in the kernel's own encoding
 * @param disk the same for the disk that has it
 */
record TracedDisk(long device, long disk, long firstSector, long sectors) {

  static final int SECTORS_PER_BLOCK = Blocks.BYTES / 512;

  /** RAID, NVMe and the other targets of the device mapper have not been tested. */
  private static final Pattern TESTED_DISKS = Pattern.compile("(vd|sd)[a-z]+|loop\\d+");

  private static final long MAX_BLOCKS = 1L << 32;

  /** @throws IOException with the reason, if its writes cannot be traced or that has not been tested */
  static TracedDisk of(Path onFileSystem) throws IOException {
    long number = (Long) Files.getAttribute(onFileSystem, "unix:dev");
    Path link = Path.of("/sys/dev/block/" + SpecialFiles.major(number) + ":" + SpecialFiles.minor(number));
    require(System.getProperty("os.arch").equals("amd64"), "its processor is not x86-64");
    require(Files.exists(link), "it is not a block device");
    Path device = link.toRealPath();
    Path options = Path.of("/proc/fs/ext4", device.getFileName().toString(), "options");
    require(Files.exists(options) && Files.getFileStore(onFileSystem).getBlockSize() == Blocks.BYTES,
        "it has no ext4 with blocks of 4 KiB");
    require(Files.readAllLines(options).stream().noneMatch(option -> option.matches("data=journal|dax(=always|=inode)?")),
        "it is mounted with data=journal or dax");
    boolean isPartition = Files.exists(device.resolve("partition"));
    Path disk = isPartition ? device.getParent() : device;
    Path volume = disk.resolve("dm/uuid");
    boolean isLogicalVolume = Files.exists(volume) && read(volume).startsWith("LVM-");
    require(isLogicalVolume
        || TESTED_DISKS.matcher(disk.getFileName().toString()).matches(), "its kind of disk has not been tested");
    long sectors = Long.parseLong(read(device.resolve("size")));
    require(sectors / SECTORS_PER_BLOCK < MAX_BLOCKS, "it is too large");
    return new TracedDisk(number(device), number(disk), isPartition ? Long.parseLong(read(device.resolve("start"))) : 0, sectors);
  }

  private static void require(boolean holds, String otherwise) throws IOException {
    if (!holds) {
      throw new IOException(otherwise);
    }
  }

  private static long number(Path device) throws IOException {
    String[] parts = read(device.resolve("dev")).split(":", 2);
    return Long.parseLong(parts[0]) << 20 | Long.parseLong(parts[1]);
  }

  /** The kernel's files have no size, and some cannot be read in parts. */
  static String read(Path file) throws IOException {
    return String.join("\n", Files.readAllLines(file)).strip();
  }

  /** Adds the blocks of the file system that a write to the disk touches. */
  void mark(long sector, long count, RoaringBitmap blocks) {
    long from = Math.clamp(sector - firstSector, 0, sectors);
    long to = Math.clamp(sector - firstSector + count, 0, sectors);
    if (from < to) {
      blocks.add(from / SECTORS_PER_BLOCK, Math.ceilDiv(to, SECTORS_PER_BLOCK));
    }
  }
}
