package io.swarmd.model.network;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.swarmd.api.network.Extra;
import io.swarmd.api.network.IPAMStatus;
import io.swarmd.model.address.AddressFamily;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The number of used and free addresses of a subnet, in the format that Docker Engines exchange.
 *
 * @param taken including reserved addresses; unsigned
 * @param left the number that can still be allocated automatically; unsigned, limited to 64 bits
 */
public record SubnetUse(Subnet subnet, long taken, long left) {

  private static final BigInteger MAX_COUNT = BigInteger.ONE.shiftLeft(64).subtract(BigInteger.ONE);

  /**
   * @param range from which addresses are allocated
   * @param held all used addresses; those of other subnets are ignored
   */
  public static SubnetUse of(Subnet subnet, Subnet range, Set<IpAddress> held) {
    Stream<IpAddress> ends = subnet.size() <= 2 ? Stream.empty()
        : subnet.isIpv4() ? Stream.of(subnet.base(), subnet.last()) : Stream.of(subnet.base());
    List<IpAddress> taken = Stream.concat(ends, held.stream()).filter(subnet::contains).distinct().toList();
    BigInteger all = BigInteger.ONE.shiftLeft((subnet.isIpv4() ? 32 : 128) - range.prefixLength());
    return new SubnetUse(subnet, taken.size(),
        all.subtract(BigInteger.valueOf(taken.stream().filter(range::contains).count())).min(MAX_COUNT).longValue());
  }

  public static Any packed(List<SubnetUse> uses) {
    Extra.Builder extra = Extra.newBuilder();
    uses.forEach(use -> extra.addIpamStatus(IPAMStatus.newBuilder().setSubnet(bytes(use.subnet)).setIpsInUse(use.taken)
        .setDynamicIpsAvailable(use.left)));
    return Any.pack(extra.build());
  }

  /** Empty when the message contains something else. */
  public static List<SubnetUse> unpacked(Any extra) {
    try {
      return !extra.is(Extra.class) ? List.of() : extra.unpack(Extra.class).getIpamStatusList().stream()
          .flatMap(status -> subnet(status.getSubnet().asReadOnlyByteBuffer()).stream()
              .map(subnet -> new SubnetUse(subnet, status.getIpsInUse(), status.getDynamicIpsAvailable()))).toList();
    } catch (InvalidProtocolBufferException malformed) {
      return List.of();
    }
  }

  private static ByteString bytes(Subnet subnet) {
    IpAddress base = subnet.base();
    ByteBuffer bytes = base.family() == AddressFamily.IPV4 ? ByteBuffer.allocate(5).putInt((int) base.ipv4Bits())
        : ByteBuffer.allocate(17).putLong(base.high()).putLong(base.low());
    return ByteString.copyFrom(bytes.put((byte) subnet.prefixLength()).flip());
  }

  private static Optional<Subnet> subnet(ByteBuffer bytes) {
    return switch (bytes.remaining()) {
      case 5 -> Optional.of(new Subnet(IpAddress.ofIpv4(bytes.getInt()), bytes.get()));
      case 17 -> Optional.of(new Subnet(new IpAddress(bytes.getLong(), bytes.getLong()), bytes.get() & 0xFF));
      default -> Optional.empty();
    };
  }
}
